import { readFileSync } from 'node:fs';
import { flushCompileCache, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { FunctionsCode } from './messages.ts';

export type Exports = Readonly<Record<string, unknown>>;

/**
 * Imports one version of the functions, once in a thread. Threads and processes also start long after their node, when
 * the files may be half edited or gone. They then get the texts that the node has checked.
 */
export async function importCode({ file, texts }: FunctionsCode): Promise<Exports> {
  const files = Object.entries(texts);
  // Usually there are no hooks, which could disturb those of the app or of Yarn.
  if (!files.every(([path, text]) => isOnDisk(path, text)))
    loadFromMemory(new Map(files.map(([path, text]) => [pathToFileURL(path).href, text])));
  const app = (await import(pathToFileURL(file).href)) as Exports;
  // The next thread or process then need not strip the types. Node would write the cache at an exit, but these are killed.
  flushCompileCache();
  return app;
}

function isOnDisk(path: string, text: string): boolean {
  try {
    return readFileSync(path, 'utf8') === text;
  } catch {
    return false;
  }
}

function loadFromMemory(sources: ReadonlyMap<string, string>): void {
  registerHooks({
    resolve(specifier, context, next) {
      const url = /^(\.|file:)/.test(specifier) ? URL.parse(specifier, context.parentURL)?.href : undefined;
      return url !== undefined && sources.has(url) ? { url, shortCircuit: true } : next(specifier, context);
    },
    load(url, context, next) {
      const source = sources.get(url);
      if (source === undefined) return next(url, context);
      // With a source, Node finds out the format without reading the file.
      const known = { ...context, source };
      return { ...next(url, known), source };
    },
  });
}
