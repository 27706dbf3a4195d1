/**
 * Keeps the app's service worker away from the paths of the node. The usual worker answers every navigation with the
 * app's page, which would swallow mailed links, the return from a provider, downloads and the console.
 */
import type { IncomingMessage } from 'node:http';

const pathsOfNode = /^((account-link|api|files|health|open-id|pictures|_)\/|(graphql|metrics|my-data|_)$)/;
/** The comments and the directive at the start of a script. The directive counts only there. */
const strictStart = /^(?:\s|\/\/.*[\r\n]|\/\*(?:[^*]|\*(?!\/))*\*\/)*(['"])use strict\1/;

/** Browsers send this header when they install or update a worker. */
export function isForWorker({ headers }: IncomingMessage): boolean {
  return headers['service-worker'] === 'script';
}

/**
 * Puts a listener first that hides these navigations from the others, so they go to the network. The worker keeps the
 * forms that are posted to `/api/`, as for a share target. `root`: the relative URL from the script to the node's `/`.
 */
export function guardedWorker(script: string, root: string): string {
  const guard = `self.addEventListener('fetch', (event) => {
    const { method, mode, url } = event.request;
    const root = new self.URL('${root}', self.location.href).href;
    const path = mode === 'navigate' && url.startsWith(root) ? url.slice(root.length).split(/[?#]/)[0] : '';
    if (${pathsOfNode}.test(path) && (method === 'GET' || !path.startsWith('api/'))) event.stopImmediatePropagation();
  });`;
  // Without a line break, the script keeps its line numbers.
  const start = `${strictStart.test(script) ? "'use strict';" : ''}/* Added by Instaface. */`;
  return start + guard.replaceAll(/\n */g, ' ') + script;
}
