// Goal: the streams that only long lists need give the same pages. Method: the random lists again, with bounds that their small graphs exceed.
import { vi } from 'vitest';

vi.stubEnv('INSTAFACE_TEST_SMALL_BOUNDS', '1');
vi.resetModules();
await import('./random-paths.test.ts');
vi.unstubAllEnvs();
vi.resetModules();
