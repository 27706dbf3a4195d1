import type { ClusterModule } from '#server/cluster/node-core.ts';
import type { SchemaModule } from '#server/declarations/schema-module.ts';
import type { GatewayModule } from '#server/gateway/gateway-module.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import type { GraphModule } from '#server/graph/evaluation/graph-module.ts';

/** A feature on top of the engine. Each layer of the engine declares the hooks that it calls, and all of them are optional. */
export interface Module extends SchemaModule, GraphModule, ClusterModule, GatewayModule {
  /** The functions that the leader calls: the module's own, around those of the app. Null: there are none. */
  functions?(ofApp: AppFunctions | null): AppFunctions | null;
}

export function functionsOf(modules: readonly Module[], ofApp: AppFunctions | null): AppFunctions | null {
  return modules.reduce((functions, module) => module.functions?.(functions) ?? functions, ofApp);
}
