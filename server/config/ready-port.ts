import type { ConfigSource } from './config-source.ts';

/** How long a stopping node waits for a proxy to leave its ready port. The proxy must close idle connections sooner. */
export const proxyDrainMsMax = 3_000;

/** `taken`: the other ports of the node. */
export function readReadyPort(source: ConfigSource, taken: readonly number[]): number | undefined {
  const portIn = (text: string): number | null => {
    const port = Number(text);
    return /^[1-9]\d*$/.test(text) && port <= 65_535 && !taken.includes(port) ? port : null;
  };
  return source.read('readyPort', 'a port, 1 to 65535, other than --port and --peer-port', portIn) ?? undefined;
}
