// Every test file has a process of its own, which would compile the same sources and packages again. So would each thread and program that
// it starts, such as the threads of a SQLite store. These find the cache only through the variable.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { afterAll } from 'vitest';

process.env['NODE_COMPILE_CACHE'] = join(import.meta.dirname, '..', '..', '.cache', 'compiled-tests');
enableCompileCache();
afterAll(() => flushCompileCache());
