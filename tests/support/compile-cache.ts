// Every test file has a process of its own, which would compile the same sources and packages again. NODE_COMPILE_CACHE would also reach the
// programs that tests start, and replace the cache that they choose.
import { enableCompileCache, flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { afterAll } from 'vitest';

enableCompileCache(join(import.meta.dirname, '..', '..', '.cache', 'compiled-tests'));
afterAll(() => flushCompileCache());
