// Goal: despite wrong clocks, no mutation is refused or takes effect twice. Method: the clocks of one, two and all nodes are set days off,
// while they run and before they start. Clients with correct clocks write, and send everything again. Logs are so short that restarted
// nodes know old keys only from the database.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { v7 } from 'uuid';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { askUntilAnswered, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { withPreload } from '#tests/support/cluster/preload.ts';

const dayMs = 86_400_000;
const setClock = fileURLToPath(new URL('../support/services/set-clock.ts', import.meta.url));
const create = `mutation ($input: CreateUserInput!) {
  createUser(input: $input) { user { id createdAt } commit { index replayed } }
}`;

interface Created {
  readonly createUser: {
    readonly user: { readonly id: string; readonly createdAt: string };
    readonly commit: { readonly index: string; readonly replayed: boolean };
  };
}

const files = new Map<string, string>();
const written: { readonly input: object; readonly index: string }[] = [];
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await withPreload(setClock, () =>
    startCluster({
      env: { INSTAFACE_RETAINED_ENTRIES: '0' },
      overrides: ({ id, folder }) => {
        const file = `${folder}.clock`;
        files.set(id, file);
        writeFileSync(file, '0');
        return { env: { SET_CLOCK_FILE: file } };
      },
    }),
  );
});
afterAll(async () => {
  await cluster.stop();
});

function setClocks(nodes: readonly NodeProcess[], offMs: number): void {
  for (const { options } of nodes) writeFileSync(files.get(options.id) ?? '', String(offMs));
}

async function restart(nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) await node.stop(10_000);
  await withPreload(setClock, async () => cluster.start());
  await cluster.waitUntilReady();
}

async function writeAndRepeat(): Promise<Created['createUser']> {
  const input = { handle: `user.${written.length}`, name: 'Somebody', idempotencyKey: v7() };
  const [first] = cluster.urls;
  const { createUser } = await askUntilAnswered<Created>(first ?? '', create, { input });
  written.push({ input, index: createUser.commit.index });
  for (const [nth, before] of written.entries()) {
    const url = cluster.urls[nth % cluster.urls.length] ?? '';
    const again = await askUntilAnswered<Created>(url, create, { input: before.input });
    expect(again.createUser.commit).toEqual({ index: before.index, replayed: true });
  }
  return createUser;
}

test(
  'mutations take effect once despite wrong clocks, and get correct dates once clocks are right',
  { timeout: 480_000 },
  async () => {
    await writeAndRepeat();
    for (const [count, offMs] of [
      [1, 2 * dayMs],
      [2, -3 * dayMs],
      [3, 9 * dayMs],
      [3, -9 * dayMs],
    ] as const) {
      const leader = await cluster.leader();
      const nodes = [leader, ...cluster.nodes.filter((node) => node !== leader)].slice(0, count);
      setClocks(nodes, offMs);
      const { user } = await writeAndRepeat();
      // Nodes do not follow a jump of the clock at once.
      expect(Math.abs(Date.parse(user.createdAt) - Date.now())).toBeLessThan(dayMs / 2);
      await restart(nodes);
      await writeAndRepeat();
      setClocks(nodes, 0);
      await restart(nodes);
      const later = await writeAndRepeat();
      expect(Math.abs(Date.parse(later.user.createdAt) - Date.now())).toBeLessThan(dayMs / 2);
    }
  },
);
