import type { AppliedEntry } from '../payload/log-payload.ts';
import { encodePayload } from '../payload/encode-payload.ts';
import { LoggedEntry } from '../payload/decode-payload.ts';

/** The entry as a node reads it from its log. */
export function logged({ index, term, payload }: AppliedEntry): LoggedEntry {
  return new LoggedEntry({ index, term, data: payload === null ? null : encodePayload(payload, index) });
}
