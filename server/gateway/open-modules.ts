import { BroadcastChannel } from 'node:worker_threads';
import type { ModuleHost, ModuleService } from './context/module-services.ts';
import type { GatewayOptions } from './gateway-options.ts';
import { rateLimitsOfModules } from './clients/rate-limit.ts';
import { newClientCounts } from './clients/client-counts.ts';

/** What the modules keep in one gateway. */
export function openModules(
  options: Pick<GatewayOptions, 'config' | 'declarations' | 'deliver' | 'log' | 'modules' | 'service' | 'thread'>,
  isAllowedOrigin: ModuleHost['isAllowedOrigin'] = null,
): readonly ModuleService[] {
  const { config, declarations, log, modules, service, thread } = options;
  const counts = thread?.clients ?? newClientCounts();
  // A process may run several nodes. The threads of one share its seed.
  const threadChannel = (name: string): BroadcastChannel => new BroadcastChannel(`${counts.seed} ${name}`).unref();
  const host: ModuleHost = {
    log,
    service,
    declarations,
    config,
    deliver: options.deliver ?? (() => undefined),
    rateLimit: rateLimitsOfModules(counts),
    isAllowedOrigin,
    threadChannel: thread === undefined ? null : threadChannel,
  };
  return modules.flatMap((module) => module.open?.(host) ?? []);
}
