import { describe, expect, it, vi } from 'vitest';
import type { NodeId } from '#consensus/core/types.ts';
import type { BootstrapState } from './bootstrap.ts';
import { Bootstrapper } from './bootstrapper.ts';

const members = ['n1', 'n2', 'n3'] as NodeId[];

/** Initial members in one process, each with a disk that survives restarts. */
class Village {
  readonly disks = new Map<NodeId, BootstrapState>();
  readonly running = new Map<NodeId, Bootstrapper>();
  readonly warnings: string[] = [];
  readonly #stops: AbortController[] = [];

  start(self: NodeId): Promise<string> {
    const stop = new AbortController();
    this.#stops.push(stop);
    const bootstrapper = new Bootstrapper({
      self,
      members,
      state: this.disks.get(self) ?? { kind: 'empty' },
      ask: async (member) => {
        const asked = this.running.get(member);
        if (asked === undefined) throw new Error(`${member} is down`);
        return structuredClone(asked.answer());
      },
      persist: (state) => void this.disks.set(self, state),
      newClusterId: () => `made by ${self}`,
      log: { info: () => {}, warn: (fields) => this.warnings.push('code' in fields ? String(fields.code) : '') },
      signal: stop.signal,
      roundMs: 2,
    });
    this.running.set(self, bootstrapper);
    return bootstrapper.untilBootstrapped();
  }

  stop(): void {
    for (const each of this.#stops) each.abort();
  }
}

describe('a bootstrap', () => {
  it('ends with one cluster id on all disks, whichever member starts last', async () => {
    const village = new Village();
    const founded = members.toReversed().map((id) => village.start(id));
    expect(await Promise.all(founded)).toEqual(['made by n1', 'made by n1', 'made by n1']);
    expect([...village.disks.values()]).toEqual(members.map(() => ({ kind: 'founded', clusterId: 'made by n1' })));
  });

  it('reports no cluster id before it has ended', async () => {
    const village = new Village();
    const first = village.start(members[0] ?? ('' as NodeId));
    expect(village.running.get(members[0] ?? ('' as NodeId))?.clusterId()).toBe(null);
    const rest = members.slice(1).map((id) => village.start(id));
    await Promise.all([first, ...rest]);
    expect(village.running.get(members[0] ?? ('' as NodeId))?.clusterId()).toBe('made by n1');
  });

  it('continues after a restart from the state on disk', async () => {
    const village = new Village();
    for (const id of members) village.disks.set(id, { kind: 'prepared', clusterId: 'earlier' });
    expect(await Promise.all(members.map((id) => village.start(id)))).toEqual(['earlier', 'earlier', 'earlier']);
  });

  it('keeps an empty node waiting while another is founded, reports that, and can be stopped', async () => {
    const village = new Village();
    const [n1, n2, n3] = members;
    if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error('three members are needed');
    village.disks.set(n1, { kind: 'founded', clusterId: 'c' });
    village.disks.set(n2, { kind: 'prepared', clusterId: 'c' });
    expect(await Promise.all([village.start(n1), village.start(n2)])).toEqual(['c', 'c']);
    const waiting = village.start(n3);
    await vi.waitFor(() => expect(village.warnings).toContain('QUARANTINED'), { timeout: 5_000, interval: 5 });
    expect(village.running.get(n3)?.waitsFor).toMatchObject({ code: 'QUARANTINED' });
    village.stop();
    await expect(waiting).rejects.toMatchObject({ name: 'AbortError' });
    expect(village.disks.has(n3)).toBe(false);
  });
});
