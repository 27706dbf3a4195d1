/**
 * Keeps the app's service worker away from the paths of the node. The usual worker answers every navigation with the
 * app's page, which would swallow mailed links, the return from a provider, downloads and the console.
 */
import type { IncomingMessage } from 'node:http';

/** The requests that a route takes. A path or prefix begins with a slash. */
export type RoutePlace = { readonly method: string } & ({ readonly path: string } | { readonly prefix: string });

/** The comments and the directive at the start of a script. The directive counts only there. */
const strictStart = /^(?:\s|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use strict\1/;

/**
 * The code of the listener, which hides a navigation from the other listeners. With navigation preload, the browser has
 * sent a GET already, and sends it again unless the worker answers. The listener learns only later whether that is so,
 * and must therefore answer in both cases. It takes `fetch` from the prototype, since the app may have replaced its own.
 */
const listener = `(event) => {
  const { method, mode, url } = event.request;
  const path = mode === 'navigate' && url.startsWith(root) ? url.slice(root.length - 1).split(/[?#]/)[0] : '';
  const takes = (route) => route.method === method && (route.prefix ? path.startsWith(route.prefix) : path === route.path);
  if (!routes.some(takes)) return;
  event.stopImmediatePropagation();
  if (method === 'GET' && event.preloadResponse)
    event.respondWith(event.preloadResponse.then((early) => early || self.WorkerGlobalScope.prototype.fetch.call(self, event.request)));
}`;

/**
 * The code that adds the listener just before the first one of the app. A worker without any, such as one for push
 * messages, must get none: the browser would start it for every request, and preload pages that nobody uses.
 */
const installation = `const add = self.addEventListener;
self.addEventListener = function (...given) {
  if (given[0] === 'fetch') add.call(self, 'fetch', listener, true);
  return add.apply(this, given);
};
const onfetch = self.Object.getOwnPropertyDescriptor(self, 'onfetch');
if (!onfetch) add.call(self, 'fetch', listener, true);
else self.Object.defineProperty(self, 'onfetch', { ...onfetch, set(handler) {
  add.call(self, 'fetch', listener, true);
  onfetch.set.call(self, handler);
} });`;

/** Browsers send this header when they install or update a worker. */
export function isForWorker({ headers }: IncomingMessage): boolean {
  return headers['service-worker'] === 'script';
}

/**
 * The script with a listener that sends navigations to `routes` to the network, once. `root`: the relative URL from the
 * script to the node's `/`.
 */
export function guardedWorker(source: string, root: string, routes: readonly RoutePlace[]): string {
  // A hashbang is a comment only at the very start.
  const script = source.replace(/^\uFEFF?#!/, '//');
  const places = routes.map(({ method, ...route }) =>
    'prefix' in route ? { method, prefix: route.prefix } : { method, path: route.path },
  );
  const guard = `{
    const root = new self.URL('${root}', self.location.href).href;
    const routes = ${JSON.stringify(places)};
    const listener = ${listener};
    ${installation}
  }`;
  // Without a line break, the script keeps its line numbers.
  const start = `${strictStart.test(script) ? "'use strict';" : ''}/* Added by Instaface. */`;
  return start + guard.replaceAll(/\n */g, ' ') + script;
}
