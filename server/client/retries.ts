import { throwIfAborted, unlessAborted } from './abort.ts';
import { attemptAt, type RequestOptions, type Sender } from './attempt.ts';
import { pauseAfter, reportOf } from './connection.ts';
import { newKey } from './idempotency-key.ts';
import { failure, isTransient, type GraphResult } from './operations.ts';
import type { SessionKeeper } from './session.ts';
import { TokenRefusals } from './token-refusals.ts';
import type { FileUpload } from './uploads.ts';

const pauseMs = { min: 20, max: 1_000 } as const;
/** The first two attempts to send a file do not count for `patienceMs`, since each may take minutes. */
const untimedUploads = 2;

/** An attempt that may have taken effect. */
interface Unanswered {
  /** Its idempotency key; null: the client has added none. Absent: there was no such attempt. */
  key?: string | null;
}

/** Repeats a request at one node after the other, under the same idempotency key. */
export class Retries {
  readonly #sender: Sender;
  readonly #sessions: SessionKeeper;
  /** How far the clock of the cluster is ahead of this one. */
  #aheadMs = 0;

  constructor(sender: Sender, sessions: SessionKeeper) {
    this.#sender = sender;
    this.#sessions = sessions;
  }

  /** Resolves to the final answer, or to the last error. Rejects only if the signal aborts. */
  async ask(body: string | FileUpload, options: RequestOptions): Promise<GraphResult> {
    const unanswered: Unanswered = {};
    const result = await this.#retry(body, options, unanswered);
    const [error] = result.errors ?? [];
    // A refusal by a proxy or of the token says nothing about an earlier attempt, which may itself have ended the session.
    const isTurnedAway =
      error?.extensions['reason'] === 'PROXY_REFUSED' ||
      (error?.extensions.code === 'UNAUTHENTICATED' && (!error.path || this.#hasLostSession(options)));
    if (!options.isMutation || unanswered.key === undefined || !isTurnedAway) return result;
    const message = `it is unknown whether this took effect: its answer was lost, and the retry was refused (${error.message})`;
    const extensions = { code: 'OUTCOME_UNKNOWN', ...(unanswered.key !== null && { idempotencyKey: unanswered.key }) };
    return { errors: [{ message, extensions }] };
  }

  #hasLostSession({ token }: RequestOptions): boolean {
    return token === undefined && this.#sessions.hasHadSession && this.#sessions.current === null;
  }

  async #retry(body: string | FileUpload, options: RequestOptions, unanswered: Unanswered): Promise<GraphResult> {
    const { hasKey = false, hasOwnKeys = false, signal } = options;
    const { patienceMs = 30_000, takesPartial = false, onRetry } = this.#sender.options;
    const { unansweredMs = patienceMs } = options;
    const { connection, tokens } = this.#sender;
    const beganMs = performance.now();
    let [failedAtMs, untilMs, lastMs] = [beganMs, beganMs + patienceMs, beganMs + unansweredMs];
    let key = hasKey ? this.#newKey() : null;
    let { endpoint } = connection.state;
    const cure = this.#cureFor(options);
    const { changes = this.#sessions.changes } = options;
    const isUpload = typeof body !== 'string';
    let last: GraphResult = { errors: [{ message: 'the session has ended', extensions: { code: 'UNAUTHENTICATED' } }] };
    for (let attempt = 1; ; attempt++) {
      const { origin } = endpoint;
      const {
        token = await tokens.next().catch((error: unknown) => failure(`there is no access token: ${String(error)}`)),
      } = options;
      // What one person has asked for is never done as another one, or as a visitor.
      if (
        (options.isMutation || options.receive || isUpload) &&
        options.token === undefined &&
        changes !== this.#sessions.changes
      )
        return last;
      const hasFailed = token !== null && typeof token !== 'string';
      if (!hasFailed && options.token === undefined) connection.onToken(token);
      const result = (last = hasFailed
        ? { errors: [token] }
        : await attemptAt(this.#sender, origin, body, { ...options, key, token }));
      throwIfAborted(signal);
      const [error] = result.errors ?? [];
      const { kind } = connection.state;
      // This node answers, and the one in use may have lost the cluster. With a WebSocket, the connection notices that itself.
      if (!error && (kind === 'waiting' || (kind === 'idle' && attempt > 1))) connection.move(endpoint);
      if (reportOf(result).warming === true) connection.avoid(origin);
      if (!error || (takesPartial && hasFields(result))) return result;
      const { code, logTimeMs, retryAfterSeconds } = error.extensions;
      if (!hasFailed && (code === 'NO_ANSWER' || code === 'OUTCOME_UNKNOWN')) unanswered.key = key;
      if (attempt === 1 && key !== null && typeof logTimeMs === 'number') {
        this.#aheadMs = logTimeMs - Date.now();
        // The refused key may be one of the input, and other fields may have taken effect under that of the header.
        if (hasOwnKeys) return result;
        // The clock of this machine is wrong, and nothing was recorded under the key.
        key = this.#newKey();
        continue;
      }
      const nowMs = performance.now();
      if (isUpload && attempt <= untimedUploads)
        [failedAtMs, untilMs, lastMs] = [nowMs, nowMs + patienceMs, nowMs + unansweredMs];
      if (cure(code)) continue;
      // Each attempt sends the whole file, and counts for the person's pictures per hour.
      if (code === 'PICTURES_UNAVAILABLE' && attempt > connection.endpoints.length + 1) return result;
      const isAnswered = code !== 'NO_ANSWER';
      // When a node ends, the next one is asked at once.
      const ownPause = isAnswered || attempt > 1 ? pauseAfter(attempt, pauseMs) : 0;
      const pause = typeof retryAfterSeconds === 'number' ? 1_000 * retryAfterSeconds : ownPause;
      // A node that answers again gets the rest of `patienceMs`.
      if (!isAnswered) untilMs += nowMs - failedAtMs;
      failedAtMs = nowMs;
      const endMs = Math.min(isAnswered ? untilMs : Infinity, lastMs);
      if (!isTransient(error) || nowMs + pause >= endMs) return result;
      onRetry?.(`${origin}: ${code}: ${error.message}`, nowMs - beganMs);
      if (code !== 'RATE_LIMITED') endpoint = connection.after(origin);
      await unlessAborted(new Promise((resolve) => setTimeout(resolve, pause)), signal);
    }
  }

  /** For one request: a function that removes the cause of an error that lies with this client. It returns false if it cannot. */
  #cureFor({ token }: RequestOptions): (code: string) => boolean {
    const refusals = new TokenRefusals();
    let hasForgotten = false;
    return (code) => {
      // The log that the latest answer belongs to is gone.
      if (code === 'HISTORY_GONE' && !hasForgotten) {
        hasForgotten = true;
        this.#sender.connection.forget();
        return true;
      }
      const isRenewable = token === undefined && this.#sender.tokens.isRenewable;
      if (code !== 'UNAUTHENTICATED' || !isRenewable || !refusals.add()) return false;
      void this.#sender.tokens.next(true).catch(() => null);
      return true;
    };
  }

  #newKey(): string {
    return newKey(Date.now() + this.#aheadMs);
  }
}

function hasFields({ data }: GraphResult): boolean {
  return Object.values(data ?? {}).some((field) => field !== null);
}
