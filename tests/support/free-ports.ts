import { listenError } from '#server/config/address.ts';

/**
 * Below the range from which the system assigns ports. Otherwise an outgoing connection could take the port of a
 * stopped node. Each worker of the test runner has its own range, because workers do not know which ports the others
 * plan to use.
 */
const portMin = 11_000;
const parts = 20;
const portsOfPart = 1_000;
const triesMax = 100;

/** Runs that share a machine set TEST_PORT_PART, to begin at different ranges. */
const part = (Number(process.env['TEST_PORT_PART'] ?? 0) + Number(process.env['VITEST_POOL_ID'] ?? 0)) % parts;
let next = Math.floor(Math.random() * portsOfPart);

/**
 * Consecutive ports that are free on loopback. This process receives the same ones again only after hundreds of others.
 */
export async function freePorts(count: number): Promise<readonly number[]> {
  for (let tries = 0; tries < triesMax; tries += 1) {
    if (next + count > portsOfPart) next = 0;
    const first = portMin + part * portsOfPart + next;
    next += count;
    const ports = Array.from({ length: count }, (_, nth) => first + nth);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return ports;
  }
  throw new Error(`no ${count} ports in a row are free`);
}

async function isFree(port: number): Promise<boolean> {
  return (await listenError({ host: '127.0.0.1', port })) === null;
}
