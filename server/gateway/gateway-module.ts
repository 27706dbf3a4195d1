/** What modules add to the gateway. */
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import type { SchemaModule } from '#server/declarations/schema-module.ts';
import type { ModuleHost, ModuleService } from './context/module-services.ts';
import type { FieldResolvers, ResolverMap } from './resolvers/resolver.ts';

export interface GatewayModule extends Pick<SchemaModule, 'scalars'> {
  /** The resolvers of the fields in its files, by the names that the types have there. */
  readonly resolvers?: ResolverMap;
  /**
   * The resolvers of what `extendSchema` adds, by the names that the types have in `known`. `mutations`: those of the
   * entity types and of all other mutations.
   */
  derivedResolvers?(known: KnownDefinitions, mutations: FieldResolvers): ResolverMap;
  /** Makes what the module keeps in one gateway. Null: nothing. Resolvers get it from `OperationContext.moduleService`. */
  open?(host: ModuleHost): ModuleService | null;
}
