import { CommitSize } from '#schema/commit-size.ts';
import type { Client } from '#server/client/client.ts';
import type { DiskMap } from '../disk-map.ts';
import { associationOperation, missingEnd, missingField } from '../foreign-keys.ts';
import { recordsOf, type EntityWriter, type Group } from '../import-batches.ts';
import type { SentRecord } from '../import-records.ts';
import { BatchRefused, type BatchAnswer, type LineOperation } from '../send-lines.ts';
import type { HidingPaths } from './hiding-paths.ts';

interface GroupSending {
  readonly writer: EntityWriter;
  /** See `Sending`. */
  readonly size: CommitSize | undefined;
  /** Null if each group is a single record. */
  readonly hiding: HidingPaths | null;
  /** They remember the entities that were left out. */
  readonly notes: DiskMap;
  /** See `LineBatch`. */
  readonly allowIncomplete: boolean;
  readonly skipsErrors: boolean;
  /** Throws unless the import skips errors. */
  readonly onLeftOut: (record: SentRecord, cause: string) => void;
  readonly onSent: (lines: readonly LineOperation[], answer: BatchAnswer) => void;
}

/** A trigger has refused a new entity of a seed, maybe because some of its associations were still to come. */
export class WrittenTooEarly extends Error {
  readonly types: readonly string[];

  constructor(cause: BatchRefused, types: readonly string[]) {
    super(cause.message, { cause });
    this.types = types;
  }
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

  /** Resolves to false if the groups must be sent in smaller parts. */
  async #sendPart(groups: readonly Group[], client: Client): Promise<boolean> {
    const { writer, allowIncomplete, skipsErrors, onSent } = this.#of;
    const open = groups.filter(({ entities }) => !entities.some((entity) => writer.isWritten(entity)));
    const records = open.flatMap(recordsOf);
    let ids = await writer.find(records);
    for (;;) {
      const lines = this.#linesOf(open, new Map(ids));
      try {
        if (lines.length > 0) onSent(lines, await writer.commit({ lines, allowIncomplete }, client));
        return true;
      } catch (error) {
        if (!(error instanceof BatchRefused)) throw error;
        const isOfTrigger = error.code === 'REFUSED' || (error.code === 'FUNCTION_FAILED' && !error.isHeavy);
        const early = isOfTrigger ? typesLackingAssociations(lines) : [];
        // Only a group that is sent alone shows whose trigger fails.
        if ((error.isHeavy || early.length > 0) && open.length > 1) return false;
        if (early.length > 0) throw new WrittenTooEarly(error, early);
        // Another import may have created some of the entities.
        const latest = error.code === 'CONFLICT' ? await writer.find(records, client) : ids;
        if (latest.size > ids.size) ids = latest;
        else if (skipsErrors && error.isOfLines) return this.#sendWithout(error, open, client).then(() => true);
        else throw error;
      }
    }
  }

  /** New entities are added to `ids` with the position of their operation: `#3`. */
  #linesOf(groups: readonly Group[], ids: Map<string, string>): readonly LineOperation[] {
    const { writer } = this.#of;
    const lines: LineOperation[] = [];
    for (const group of groups) {
      this.#leaveOutIncomplete(group, ids);
      for (const record of this.#kept(group.entities)) {
        const key = writer.keyOf(record);
        const operation = writer.operationOf(record, ids.get(key));
        if (!ids.has(key)) ids.set(key, `#${lines.length}`);
        if (operation !== null) lines.push({ record, operation });
      }
      for (const record of this.#kept(group.associations)) {
        const { from, to } = writer.keysOfEnds(record);
        const operation = associationOperation(record, ids.get(from) ?? '', ids.get(to) ?? '');
        lines.push({ record, operation });
      }
    }
    return lines;
  }

  #leaveOutIncomplete(group: Group, ids: ReadonlyMap<string, string>): void {
    const { writer, notes } = this.#of;
    const own = new Set(this.#kept(group.entities).map((entity) => writer.keyOf(entity)));
    for (const edge of this.#kept(group.associations)) {
      const { from, to } = writer.keysOfEnds(edge);
      const missing = [from, to].filter((key) => !ids.has(key) && !own.has(key));
      if (missing.length > 0) this.#leaveOut([edge], missingEnd(missing.includes(to) ? edge : { to: edge.to }));
      for (const key of missing) this.#noteLost(key);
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
    const { record: refused, problem } = refusal;
    const isRefused = (record: SentRecord): boolean => record === refused;
    const at = groups.length === 1 ? 0 : groups.findIndex((group) => recordsOf(group).some(isRefused));
    const group = groups[at];
    if (group !== undefined) {
      const isAllLost =
        refused === undefined ||
        group.associations.some((edge) => isRefused(edge) && this.#of.hiding?.hides(edge.type));
      // The foreign keys of a row belong to its other values.
      const isOfRow = (record: SentRecord): boolean =>
        record.kind === 'edge' && record.line === group.entities.find(isRefused)?.line;
      this.#leaveOut(
        recordsOf(group).filter((record) => isAllLost || isRefused(record) || isOfRow(record)),
        problem,
      );
    }
    const middle = group === undefined ? groups.length >> 1 : at;
    await this.send(groups.slice(0, middle), client);
    await this.send(groups.slice(middle), client);
  }

  #leaveOut(records: readonly SentRecord[], cause: string): void {
    const { writer, onLeftOut } = this.#of;
    for (const record of this.#kept(records)) {
      onLeftOut(record, cause);
      this.#leftOut.add(record);
      if (record.kind === 'node') this.#noteLost(writer.keyOf(record));
    }
  }

  #noteLost(key: string): void {
    if (this.#of.hiding !== null) this.#of.notes.set(`lost:${key}`, '');
  }

  #kept<Kept extends SentRecord>(records: readonly Kept[]): readonly Kept[] {
    return records.filter((record) => !this.#leftOut.has(record));
  }
}

/** The types of the entities that these lines create without all of their associations. */
function typesLackingAssociations(lines: readonly LineOperation[]): readonly string[] {
  const ends = lines.flatMap(({ record }) => (record.kind === 'edge' ? [record.from, record.to] : []));
  const byName = Map.groupBy(ends, (name) => name);
  return lines.flatMap(({ record, operation }) => {
    if (record.kind === 'edge' || !('createEntity' in operation)) return [];
    return (record.associationCount ?? 0) > (byName.get(record.name)?.length ?? 0) ? record.type : [];
  });
}
