/** The exports of the package. */
export * from '#server/client/graph-client.ts';
export * from './start.ts';
