/** The exports of the package. */
export * from './start.ts';
