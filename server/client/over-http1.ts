/**
 * Node speaks HTTP/2 if a proxy offers it. An aborted request then ends only its stream. So if the network has lost the connection, every
 * retry takes the same dead one, for two minutes. Over HTTP/1.1, an abort closes the connection.
 */

/** What executes the requests of Node's `fetch` and `WebSocket`. It is part of the library undici. */
interface Dispatcher {
  dispatch(options: object, handler: object): boolean;
  readonly webSocketOptions?: unknown;
}

const globalDispatcher = (version: number): Dispatcher | undefined =>
  Reflect.get(globalThis, Symbol.for(`undici.globalDispatcher.${version}`));

/** The options with which Node keeps to HTTP/1.1. Other platforms get none. `more`: further options for undici. */
export function overHttp1(more: object = {}): object {
  // Node creates its dispatchers when a class of `fetch` is first used.
  const first = typeof Headers === 'function' ? globalDispatcher(1) : undefined;
  if (first === undefined) return {};
  const second = globalDispatcher(2) ?? first;
  const dispatcher: Dispatcher = {
    // Each of the two takes only its own kind of handler.
    dispatch: (options, handler) =>
      ('onRequestStart' in handler ? second : first).dispatch({ ...options, ...more, allowH2: false }, handler),
    webSocketOptions: second.webSocketOptions,
  };
  return { dispatcher };
}

export function openSocket(url: string, protocol: string): WebSocket {
  const options = overHttp1();
  // Node's class takes options in place of the protocol. That of jsdom makes a string of them, and that of `ws` is no EventTarget.
  if (!('dispatcher' in options && WebSocket.prototype instanceof EventTarget)) return new WebSocket(url, protocol);
  return Reflect.construct(WebSocket, [url, { ...options, protocols: protocol, toString: () => protocol }]);
}
