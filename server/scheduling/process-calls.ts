import { createBirpc, type BirpcReturn } from 'birpc';

/** Either end of the channel between two processes: a child process, or `process` in it. */
interface Channel {
  send?(message: Message, onSent: () => void): unknown;
  on(event: 'message', listener: (message: Message | null) => void): unknown;
}

/** Other code may use the channel too, such as the packages of an app. Its messages lack this property. */
interface Message {
  readonly instafaceCall?: unknown;
}

/**
 * Calls between two processes. `own`: what the other process may call here. `events`: the calls to it that have no
 * answer. A call has no deadline, so call `$close` when the other process ends: that rejects all calls.
 */
export function callsOver<Theirs extends object, Own extends object = object>(
  channel: Channel,
  own: Own,
  events: readonly (keyof Theirs)[] = [],
): BirpcReturn<Theirs, Own> {
  return createBirpc<Theirs, Own>(own, {
    // The callback takes the error if the other process has ended.
    post: (instafaceCall: unknown) => void channel.send?.({ instafaceCall }, () => undefined),
    // `on` must return nothing. birpc would await the value before its first call, and miss a `$close` during that wait.
    on: (listener) =>
      void channel.on('message', (sent) => sent?.instafaceCall !== undefined && listener(sent.instafaceCall)),
    eventNames: [...events],
    timeout: -1,
  });
}
