import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Machine } from './machine.ts';

/** Checks that an installed package serves the console without building it. */
export async function servesPages(machine: Machine): Promise<void> {
  expect(existsSync(join(machine.folder, 'node_modules', 'vite')), 'there are no development packages').toBe(false);
  for (const path of ['', 'playground'])
    expect(await machine.run(`curl -sf -H 'accept: text/html' http://127.0.0.1:4000/${path}`)).toContain('<html');
}
