import { vi } from 'vitest';

// Modules of the page read these when they are loaded. Tests run without a browser, so they get an empty page in a new tab.
const storage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
vi.stubGlobal('localStorage', storage);
vi.stubGlobal('sessionStorage', storage);
vi.stubGlobal('location', new URL('http://10.0.0.1:4000/'));
vi.stubGlobal('document', { querySelector: () => null, documentElement: { dataset: {} } });
