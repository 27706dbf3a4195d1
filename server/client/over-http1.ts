/** What executes the requests of Node's `fetch` and `WebSocket`. It is part of the library undici. */
type Dispatcher = { dispatch(options: object, handler: object): boolean; readonly webSocketOptions?: unknown };

const globalDispatcher = (version: number): Dispatcher | undefined =>
  Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`));

/**
 * The options with which Node keeps to HTTP/1.1, and `more` for undici. Other platforms get none. Over HTTP/2, an abort ends
 * only its stream. So if the network has lost the connection, every retry would take the same dead one, for two minutes.
 */
export function overHttp1(more: object = {}): object {
  // Node creates its dispatchers when a class of `fetch` is first used. Each of the two takes only its own kind of handler.
  const [first, second = first] = typeof Headers === 'function' ? [1, 2].map(globalDispatcher) : [];
  if (first === undefined || second === undefined) return {};
  const dispatch: Dispatcher['dispatch'] = (options, handler) =>
    ('onRequestStart' in handler ? second : first).dispatch({ ...options, ...more, allowH2: false }, handler);
  return { dispatcher: { dispatch, webSocketOptions: second.webSocketOptions } };
}

/** Node's class takes options in place of the protocol. That of jsdom makes a string of them, and that of `ws` is no EventTarget. */
export function openSocket(url: string, protocol: string): WebSocket {
  const options = { ...overHttp1(), protocols: protocol, toString: () => protocol };
  const takesOptions = 'dispatcher' in options && WebSocket.prototype instanceof EventTarget;
  return Reflect.construct(WebSocket, [url, takesOptions ? options : protocol]);
}
