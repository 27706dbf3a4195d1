/** What the node and its decoder agree on about memory. */
import type { Config } from '#server/config/config.ts';

const mebibyte = 2 ** 20;
/** The share of a node's memory that its decoders may take together, beside the node itself. */
const decodersShare = 1 / 2;
/** Enough for a plain JPEG file of the largest size. */
const decoderBytesMin = 160 * mebibyte;
/** The plan of a node's memory leaves this much beside full caches. A node that takes more does so only for a moment. */
const leftBytesMin = 512 * mebibyte;

/** The decoder ends itself with this signal if a picture takes too much memory. Windows has no such signal. */
export const outOfMemorySignal = process.platform === 'win32' ? 'SIGKILL' : 'SIGUSR2';

export type DecoderLimits = Pick<Config['limits'], 'gatewayThreads' | 'memoryBytes'>;

/**
 * The memory for one picture. Each gateway thread has a decoder, and the main thread has one too.
 * `residentBytes`: what the node takes now. With a large graph, it leaves less than the share of the decoders.
 */
export function decoderBytesFor({ gatewayThreads, memoryBytes }: DecoderLimits, residentBytes = 0): number {
  const ofAll = Math.min(memoryBytes * decodersShare, Math.max(leftBytesMin, memoryBytes - residentBytes));
  return Math.floor(Math.max(decoderBytesMin, ofAll / (gatewayThreads + 1)));
}

export function lackOfMemory(picture: string, bytesMax: number) {
  const limit = `${Math.round(bytesMax / mebibyte)} MiB`;
  const message = `${picture} needs more than the ${limit} of memory that this node has for one: make it smaller, or save it as a plain JPEG`;
  return { code: 'TOO_LARGE', message } as const;
}
