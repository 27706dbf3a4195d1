import { CommitSize } from '#schema/commit-size.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import { BatchRefused, BatchTooHeavy, type BatchAnswer } from '#server/import-export/seed/send-lines.ts';
import type { DiskMap } from '../disk-map.ts';
import { associationOperation, missingEnd, missingField } from '../foreign-keys.ts';
import { operationsIn, type EntityWriter, type RecordOperation } from '../import-batches.ts';
import type { SentRecord } from '../import-records.ts';
import type { HidingPaths } from './hiding-paths.ts';
import type { Group } from './staged-graph.ts';

interface GroupSending {
  readonly writer: EntityWriter;
  /** See `Sending`. */
  readonly size: CommitSize | undefined;
  readonly hiding: HidingPaths;
  /** They remember the entities that were left out. */
  readonly notes: DiskMap;
  /** Throws unless the import skips errors. */
  readonly onLeftOut: (record: SentRecord, cause: string) => void;
  readonly onSent: (associations: number, answer: BatchAnswer) => void;
}

export function recordsOf({ entities, associations }: Group): readonly SentRecord[] {
  return [...entities, ...associations];
}

export function sizeOf(group: Group) {
  const records = recordsOf(group);
  return { operations: operationsIn(records), content: records.map(({ properties }) => properties) };
}

/** Sends groups in batches, and never splits one. If something is left out, so is all that it would hide. */
export class GroupSender {
  readonly #of: GroupSending;
  readonly #leftOut = new WeakSet<SentRecord>();

  constructor(of: GroupSending) {
    this.#of = of;
  }

  send(groups: readonly Group[], client: Client): Promise<void> {
    return (this.#of.size ?? new CommitSize()).inParts(groups, (part) => this.#sendPart(part, client));
  }

  /** Resolves to false if the groups are too heavy for one commit. */
  async #sendPart(groups: readonly Group[], client: Client): Promise<boolean> {
    const { writer } = this.#of;
    const open = groups.filter(({ entities }) => !entities.some((entity) => writer.isWritten(entity)));
    const records = open.flatMap(recordsOf);
    let ids = await writer.find(records, client, { isLatest: false });
    for (;;) {
      try {
        await this.#commit(open, new Map(ids), client);
        return true;
      } catch (error) {
        if (!(error instanceof GraphError)) throw error;
        if (error instanceof BatchTooHeavy && open.length > 1) return false;
        // Another import may have created some of the entities.
        const latest = error.code === 'CONFLICT' ? await writer.find(records, client, { isLatest: true }) : ids;
        if (latest.size > ids.size) ids = latest;
        else if (error instanceof BatchRefused) return this.#sendWithout(error, open, client).then(() => true);
        else throw error;
      }
    }
  }

  async #commit(groups: readonly Group[], ids: Map<string, string>, client: Client): Promise<void> {
    const { writer, onSent } = this.#of;
    const lines: RecordOperation[] = [];
    for (const group of groups) {
      this.#leaveOutIncomplete(group, ids);
      for (const record of this.#kept(group.entities)) {
        const key = writer.keyOf(record);
        const operation = writer.operationOf(record, ids.get(key));
        if (!ids.has(key)) ids.set(key, `#${lines.length}`);
        if (operation !== null) lines.push({ line: record.line, record, operation });
      }
      for (const record of this.#kept(group.associations)) {
        const { from, to } = writer.keysOfEnds(record);
        const operation = associationOperation(record, ids.get(from) ?? '', ids.get(to) ?? '');
        lines.push({ line: record.line, record, operation });
      }
    }
    if (lines.length === 0) return;
    onSent(lines.filter(({ record }) => record.kind === 'edge').length, await writer.commit(lines, client));
  }

  #leaveOutIncomplete(group: Group, ids: ReadonlyMap<string, string>): void {
    const { writer, notes } = this.#of;
    const own = new Set(this.#kept(group.entities).map((entity) => writer.keyOf(entity)));
    for (const edge of this.#kept(group.associations)) {
      const missing = Object.values(writer.keysOfEnds(edge)).filter((key) => !ids.has(key) && !own.has(key));
      if (missing.length > 0) this.#leaveOut([edge], missingEnd(edge));
      for (const key of missing) notes.set(`lost:${key}`, '');
    }
    for (const row of this.#kept(group.entities).filter((entity) => !ids.has(writer.keyOf(entity)))) {
      const ofRow = group.associations.filter(({ line }) => line === row.line);
      const lost = ofRow.find((edge) => edge.foreignKey?.isRequired === true && this.#leftOut.has(edge));
      const emptyField = row.emptyField ?? lost?.foreignKey?.field;
      if (emptyField === undefined) continue;
      this.#leaveOut([row, ...ofRow], missingField({ ...row, emptyField }));
      // Other rows of the group may name this one.
      return this.#leaveOutIncomplete(group, ids);
    }
    if (group.needs.some((key) => notes.get(`lost:${key}`) !== null))
      this.#leaveOut(recordsOf(group), 'rules may hide it through something that is left out');
  }

  /** Narrows a refusal down to one group, and sends the others. */
  async #sendWithout(refusal: BatchRefused, groups: readonly Group[], client: Client): Promise<void> {
    const { line, message } = refusal;
    const isRefused = (record: SentRecord): boolean => line !== undefined && 'record' in line && line.record === record;
    const at = groups.length === 1 ? 0 : groups.findIndex((group) => recordsOf(group).some(isRefused));
    const group = groups[at];
    if (group !== undefined) {
      const isAllLost =
        line === undefined || group.associations.some((edge) => isRefused(edge) && this.#of.hiding.hides(edge.type));
      // The foreign keys of a row belong to its other values.
      const isOfRow = (record: SentRecord): boolean =>
        record.kind === 'edge' && record.line === group.entities.find(isRefused)?.line;
      this.#leaveOut(
        recordsOf(group).filter((record) => isAllLost || isRefused(record) || isOfRow(record)),
        message,
      );
    }
    const middle = group === undefined ? groups.length >> 1 : at;
    await this.send(groups.slice(0, middle), client);
    await this.send(groups.slice(middle), client);
  }

  #leaveOut(records: readonly SentRecord[], cause: string): void {
    const { writer, notes, onLeftOut } = this.#of;
    for (const record of this.#kept(records)) {
      onLeftOut(record, cause);
      this.#leftOut.add(record);
      if (record.kind === 'node') notes.set(`lost:${writer.keyOf(record)}`, '');
    }
  }

  #kept<Kept extends SentRecord>(records: readonly Kept[]): readonly Kept[] {
    return records.filter((record) => !this.#leftOut.has(record));
  }
}
