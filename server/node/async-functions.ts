import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { Config } from '#server/config/config.ts';
import { Deliveries } from '#server/functions/deliveries.ts';
import type { ExecuteOperation } from '#server/functions/function-operations.ts';
import type { CurrentFunctions } from '#server/functions/current-functions.ts';
import type { Jobs } from '#server/functions/jobs.ts';
import type { AsyncFunctions } from '#server/gateway/context/async-functions.ts';
import type { Log } from '#server/observability/logger.ts';
import type { NodeSchema } from './node-schema.ts';

interface AsyncOptions {
  readonly config: Config;
  readonly functions: CurrentFunctions | null;
  readonly schema: Pick<NodeSchema, 'declarations'>;
  readonly service: InstafaceNode;
  readonly log: Log;
  readonly say?: (line: string) => void;
}

/** Runs the async functions of the app. A gateway calls them with `forGateway`. Their operations wait until `executeWith` has that gateway. */
export async function openAsyncFunctions(options: AsyncOptions, opened: AsyncDisposableStack) {
  const { config, functions, log, say, schema, service } = options;
  let jobs: Jobs | null = null;
  const run: Jobs['runUnstored'] = async (call) => jobs?.runUnstored(call) ?? { kind: 'interrupted' };
  const deliveries = new Deliveries({ names: () => functions?.loaded.jobs ?? [], run, say, log });
  opened.defer(() => deliveries.close());
  const gateway = Promise.withResolvers<ExecuteOperation>();
  const asyncFunctions = await openCalls(options, async (...given) => (await gateway.promise)(...given), opened);
  const executeWith = async (execute: ExecuteOperation): Promise<void> => {
    gateway.resolve(execute);
    if (functions === null || !config.doesJobs) return;
    const [{ Jobs }, { fileParts }] = await Promise.all([
      import('#server/functions/jobs.ts'),
      import('#server/modules/files/file-parts.ts'),
    ]);
    const readFile = fileParts({ config, declarations: schema.declarations, log, service });
    jobs = new Jobs({ functions, service, execute, readFile, timings: config.timings, log });
    opened.defer(() => jobs?.close());
  };
  return {
    forGateway: {
      say: say ?? (() => undefined),
      deliver: deliveries.deliver,
      asyncFunctions,
      routes: functions?.loaded.routes ?? [],
    },
    executeWith,
  };
}

async function openCalls(
  { config, functions, log }: AsyncOptions,
  execute: ExecuteOperation,
  opened: AsyncDisposableStack,
): Promise<AsyncFunctions | undefined> {
  if (functions === null) return undefined;
  const [{ Calls }, { JobStore }, { Migrations }] = await Promise.all([
    import('#server/functions/calls.ts'),
    import('#server/functions/job-store.ts'),
    import('#server/functions/migrations.ts'),
  ]);
  const calls = new Calls({
    functions,
    execute,
    log,
    deadlineMs: config.timings.callDeadlineMs,
    atOnceMax: config.limits.callsMax,
  });
  opened.defer(() => calls.close());
  const { start, progress } = new Migrations(functions, new JobStore(functions.jobs, execute));
  return { callField: calls.callField, callRoute: calls.callRoute, startMigration: start, migrationProgress: progress };
}
