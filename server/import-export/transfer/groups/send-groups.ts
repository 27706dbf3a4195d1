import type { Client } from '#server/client/client.ts';
import type { EntityWriter } from '../entity-writers.ts';
import { associationOperation, missingEnd, missingField } from '../foreign-keys.ts';
import { recordsOf, type Group } from '../import-batches.ts';
import type { SentRecord } from '../import-records.ts';
import { BatchRefused, type LineOperation } from '../send-lines.ts';
import type { HidingPaths } from './hiding-paths.ts';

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
  readonly #writer: EntityWriter;
  /** Null if each group is a single record. */
  readonly #hiding: HidingPaths | null;
  readonly #leftOut = new WeakSet<SentRecord>();

  constructor(writer: EntityWriter, hiding: HidingPaths | null) {
    this.#writer = writer;
    this.#hiding = hiding;
  }

  send(groups: readonly Group[], client: Client): Promise<void> {
    return this.#writer.size.inParts(groups, (part) => this.#sendPart(part, client));
  }

  /** Resolves to false if the groups must be sent in smaller parts. */
  async #sendPart(groups: readonly Group[], client: Client): Promise<boolean> {
    const writer = this.#writer;
    const open = groups.filter(({ entities }) => !entities.some((entity) => writer.isWritten(entity)));
    const records = open.flatMap(recordsOf);
    let ids = await writer.find(records);
    for (;;) {
      const lines = this.#linesOf(open, new Map(ids));
      try {
        if (lines.length > 0) await writer.commit(lines, client);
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
        else if (writer.of.options.skipErrors && error.isOfLines)
          return this.#sendWithout(error, open, client).then(() => true);
        else throw error;
      }
    }
  }

  /** New entities are added to `ids` with the position of their operation: `#3`. */
  #linesOf(groups: readonly Group[], ids: Map<string, string>): readonly LineOperation[] {
    const writer = this.#writer;
    const lines: LineOperation[] = [];
    for (const group of groups) {
      this.#leaveOutIncomplete(group, ids);
      for (const record of this.#kept(group.entities)) {
        const key = writer.keyOf(record);
        const updated = ids.get(key);
        const operation = writer.operationOf(record, updated);
        if (updated === undefined) ids.set(key, `#${lines.length}`);
        if (operation !== null) lines.push({ record, operation, updated });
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
    const writer = this.#writer;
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
    if (group.needs.some((key) => writer.of.notes.get(`lost:${key}`) !== null))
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
        refused === undefined || group.associations.some((edge) => isRefused(edge) && this.#hiding?.hides(edge.type));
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
    for (const record of this.#kept(records)) {
      this.#writer.of.progress.leaveOut(record, cause);
      this.#leftOut.add(record);
      if (record.kind === 'node') this.#noteLost(this.#writer.keyOf(record));
    }
  }

  /** The notes remember the entities that were left out. */
  #noteLost(key: string): void {
    if (this.#hiding !== null) this.#writer.of.notes.set(`lost:${key}`, '');
  }

  #kept<Kept extends SentRecord>(records: readonly Kept[]): readonly Kept[] {
    return records.filter((record) => !this.#leftOut.has(record));
  }
}

/** The types of the entities that these lines create without all of their associations. */
function typesLackingAssociations(lines: readonly LineOperation[]): readonly string[] {
  const ends = lines.flatMap(({ record }) => (record.kind === 'edge' ? [record.from, record.to] : []));
  const byName = Map.groupBy(ends, (name) => name);
  return lines.flatMap(({ record, updated }) => {
    if (record.kind === 'edge' || updated !== undefined) return [];
    return (record.associationCount ?? 0) > (byName.get(record.name)?.length ?? 0) ? record.type : [];
  });
}
