import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import * as is from '#consensus/collections/checks.ts';
import type { Log } from '#server/observability/logger.ts';
import { addCommand, type NodeAddress } from './node-address.ts';

/** Errors after which a node may have forgotten its votes. Every other failure to start is a mistake of the operator. */
const isForgetful = is.fields({
  code: is.oneOf(['LOG_DAMAGED', 'LOG_MISSING', 'IDENTITY_DAMAGED']),
  message: is.string,
});

export interface Quarantine {
  readonly code: string;
  /** The cause and the remedy, for the operator. */
  readonly reason: string;
}

export interface QuarantineOptions<Node> extends NodeAddress {
  /** Starts from scratch at each call, and closes everything that it opened if it rejects. */
  readonly build: () => Promise<Node>;
  /** The node's folder, with its identity and its log. */
  readonly folder: string;
  readonly log: Log;
  /** Ends the wait; the promise then rejects. */
  readonly signal: AbortSignal;
  /** Called when a quarantine begins, and with null when it is over. */
  readonly onQuarantine: (quarantine: Quarantine | null) => void;
  /** The time between two checks of the folder. */
  readonly pollMs?: number;
}

/**
 * Builds a node. A node that may have forgotten its votes is quarantined instead: it opens no link, so that it can neither vote nor be
 * counted, and it reports why it waits. Once an operator has emptied its folder, it starts like a node that lost its disk, which waits to
 * be added (`bootstrap.ts`). If it exited instead, a supervisor would restart it for ever, and its port would not answer.
 */
export async function buildOutsideQuarantine<Node>(options: QuarantineOptions<Node>): Promise<Node> {
  const { build, log, onQuarantine } = options;
  for (;;) {
    try {
      return await build();
    } catch (error) {
      if (!isForgetful(error)) throw error;
      const { code } = error;
      const quarantine = { code, reason: describe(error.message, options) };
      onQuarantine(quarantine);
      log.error({ code, err: error }, quarantine.reason);
    }
    await untilEmptied(options);
    onQuarantine(null);
    log.info({}, 'the folder is empty: this node starts again');
  }
}

function describe(what: string, options: QuarantineOptions<unknown>): string {
  const { folder, id } = options;
  return (
    `${what}. This node may have forgotten its vote, so it does not take part. Replace it: "instaface remove ${id}", empty ${folder}, ` +
    `${addCommand(options)}; its process goes on by itself`
  );
}

/** Waits until two checks in a row find the folder empty, so that the node does not start while an operator still removes files. */
async function untilEmptied({ folder, signal, pollMs = 500 }: QuarantineOptions<unknown>): Promise<void> {
  for (let looks = 0; looks < 2; looks = isEmpty(folder) ? looks + 1 : 0) await pause(pollMs, undefined, { signal });
}

function isEmpty(folder: string): boolean {
  const log = join(folder, 'log');
  return !existsSync(join(folder, 'identity.json')) && (!existsSync(log) || readdirSync(log).length === 0);
}
