import type { DocumentNode } from 'graphql';
import { besideApp } from '#server/declarations/later-files.ts';
import { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { GatewayModule } from '../gateway-module.ts';
import { changeResolvers } from './changes.ts';
import { clusterResolvers } from './cluster.ts';
import { declaredResolvers } from './declared.ts';
import { functionCalls } from './function-calls.ts';
import { migrationResolvers } from './migrations.ts';
import { mutationResolvers } from './mutations.ts';
import { purgePropertyResolvers } from './purge-property.ts';
import { purgeResolvers } from './purge.ts';
import { queryResolvers } from './queries.ts';
import { joined, type ResolverMap } from './resolver.ts';
import { typedResolvers } from './typed-operations.ts';
import { undeclaredResolvers } from './undeclared.ts';

const ofEngine = [
  queryResolvers,
  mutationResolvers,
  changeResolvers,
  clusterResolvers,
  declaredResolvers,
  undeclaredResolvers,
  purgeResolvers,
  purgePropertyResolvers,
  migrationResolvers,
];

/**
 * The resolvers of a schema, without those of the fields of entities and connections (`executable-schema.ts`). Handwritten ones come before
 * derived ones. Functions of the app answer the mutations that remain.
 */
export function resolversOf(typeDefs: DocumentNode, modules: readonly GatewayModule[]): ResolverMap {
  const known = new KnownDefinitions(typeDefs.definitions);
  const written = joined(...ofEngine, ...modules.map(({ resolvers = {} }) => resolvers));
  const own = joined(typedResolvers(known), besideApp(known, written));
  const derived = modules.map((module) => module.derivedResolvers?.(known, own['Mutation'] ?? {}) ?? {});
  const all = joined(...derived, own);
  return joined(all, functionCalls(known, all));
}
