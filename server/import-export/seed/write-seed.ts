import { CommitSize } from '#schema/commit-size.ts';
import type { Client } from '#server/client/client.ts';
import { maySetCreatedAt } from './declared-entities.ts';
import type { LocatedJson } from './located-json.ts';
import { findPresent, findReplaced, uniqueOf, withoutGone, type PresentEntity } from './present-entities.ts';
import type { RowMarks } from './row-marks.ts';
import { SeedReader, type SeedEntity, type SeedLink } from './seed-entities.ts';
import { stringOrJson } from '#server/import-export/formats/json-values.ts';
import { SeedError } from './seed-forms.ts';
import { sendSeedFiles } from './seed-files.ts';
import { askForSeedTypes } from './seed-types.ts';
import { askForBatchOptions, bytesPerBatch, fits, operationsPerBatch } from './send-lines.ts';
import type { BatchAnswer, LineBatch, LineOperation } from './send-lines.ts';

/** Sends the operations of a batch, which gets a new idempotency key. */
export type SendSeed = (batch: Omit<LineBatch, 'keyOf'>) => Promise<Pick<BatchAnswer, 'ids' | 'index'>>;

export interface Seed extends LocatedJson {
  /** The name of the file, for errors. */
  readonly file: string;
  /** The type of the entities in a plain list. */
  readonly type?: string | undefined;
  readonly client: Client;
  readonly send: SendSeed;
  /** Without them, an entity that a trigger has changed is not found. */
  readonly marks?: RowMarks | undefined;
}

export interface SeedSummary {
  readonly created: number;
  /** Entities that the graph had already. */
  readonly present: number;
  /** Fields that were left out, because the cluster sets them or they number the rows. */
  readonly leftOut: readonly string[];
  /** Values that were read in one of two possible ways, each with its line. */
  readonly doubts: readonly string[];
  readonly commitIndex: string;
}

/** Writes the entities of a file that the graph lacks, and gives the others the values of the file. Throws SeedError, with the line. */
export async function writeSeed({ client, marks, send, ...file }: Seed): Promise<SeedSummary> {
  const { entities, leftOut, doubts } = new SeedReader({
    ...file,
    types: await askForSeedTypes(client),
    maySetCreatedAt: await maySetCreatedAt(client),
  });
  const inOrder = othersFirst(oldestFirst(await withoutGone(client, entities)));
  const { present, markOf } = await findPresent(client, inOrder, marks);
  const missing = inOrder.find((entity) => entity.isMentioned && !present.has(entity));
  if (missing !== undefined) {
    const name = missing.properties.get(uniqueOf(missing) ?? '');
    throw new SeedError(
      `${file.file}, line ${missing.line}: neither the file nor the graph has a ${missing.type.type} ${stringOrJson(name)}. Nothing was written.`,
    );
  }
  await sendSeedFiles(client, file);
  const replaced = await findReplaced(client, present);
  const writer = new SeedWriter(
    send,
    { present, markOf },
    replaced,
    operationsPerBatch(await askForBatchOptions(client)),
  );
  await writer.write(inOrder);
  const { created, commitIndex } = writer;
  const count = inOrder.filter((entity) => !entity.isMentioned).length;
  return { created, present: count - created, leftOut: [...leftOut], doubts, commitIndex: String(commitIndex) };
}

/** The list of a type is in the order in which its entities were written. Those without a time are created now. */
function oldestFirst(entities: readonly SeedEntity[]): readonly SeedEntity[] {
  const timeOf = ({ createdAt }: SeedEntity): number =>
    createdAt === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(createdAt);
  return entities.toSorted((one, other) => timeOf(one) - timeOf(other));
}

/** Each entity after those to which its single associations lead, because it may need them. */
function othersFirst(entities: readonly SeedEntity[]): readonly SeedEntity[] {
  const ordered = new Set<SeedEntity>();
  const begun = new Set<SeedEntity>();
  const add = (entity: SeedEntity): void => {
    if (begun.has(entity)) return;
    begun.add(entity);
    for (const { association, to } of entity.links) if (!association.isList) add(to);
    ordered.add(entity);
  };
  for (const entity of entities) add(entity);
  return [...ordered];
}

/** What one commit must hold together. */
interface Step {
  readonly entity: SeedEntity;
  readonly writesEntity: boolean;
  readonly links: readonly SeedLink[];
}

/** Each entity comes with its single associations to those before it. All other associations come last. */
function stepsOf(entities: readonly SeedEntity[], present: Iterable<SeedEntity>): readonly Step[] {
  const written = new Set(present);
  const [first, later]: [Step[], Step[]] = [[], []];
  for (const entity of entities) {
    const links = entity.links.filter(({ association, to }) => !association.isList && written.has(to));
    first.push({ entity, writesEntity: true, links });
    written.add(entity);
    for (const link of entity.links)
      if (!links.includes(link)) later.push({ entity, writesEntity: false, links: [link] });
  }
  return [...first, ...later];
}

/** Sends as much as possible in one commit. An entity and its single associations are never in different ones. */
class SeedWriter {
  readonly #send: SendSeed;
  readonly #markOf: (entity: SeedEntity) => object;
  readonly #operationsMax: number;
  readonly #present: ReadonlyMap<SeedEntity, PresentEntity>;
  readonly #replaced: ReadonlyMap<SeedLink, readonly string[]>;
  /** An id, or the position of the operation that creates the entity: `#3`. */
  readonly #ids: Map<SeedEntity, string>;
  #lines: LineOperation[] = [];
  #bytes = 0;
  created = 0;
  commitIndex = 0;

  constructor(
    send: SendSeed,
    { present, markOf }: Awaited<ReturnType<typeof findPresent>>,
    replaced: ReadonlyMap<SeedLink, readonly string[]>,
    operationsMax: number,
  ) {
    this.#operationsMax = operationsMax;
    this.#send = send;
    this.#markOf = markOf;
    this.#present = present;
    this.#replaced = replaced;
    this.#ids = new Map([...present].map(([entity, { id }]) => [entity, id]));
  }

  async write(entities: readonly SeedEntity[]): Promise<void> {
    const steps = stepsOf(entities, this.#present.keys());
    const size = new CommitSize();
    for (let done = 0; done < steps.length;) {
      const part = this.#fill(steps.slice(done, done + size.length));
      if (await fits(part, () => this.#flush(part))) {
        done += part.length;
        size.onCommitted();
      } else {
        for (const { entity } of part) if (this.#ids.get(entity)?.startsWith('#')) this.#ids.delete(entity);
        size.onTooHeavy(part.length);
      }
    }
  }

  /** Makes a new batch of the first steps, and returns these. */
  #fill(steps: readonly Step[]): readonly Step[] {
    this.#lines = [];
    this.#bytes = 0;
    for (const [nth, { entity, links, writesEntity }] of steps.entries()) {
      const operations = this.#lines.length + Number(writesEntity) + this.#operationsFor(links);
      if (nth > 0 && (operations > this.#operationsMax || this.#bytes > bytesPerBatch)) return steps.slice(0, nth);
      if (writesEntity) this.#writeEntity(entity);
      for (const link of links) this.#writeLink(entity, link);
    }
    return steps;
  }

  #writeEntity(entity: SeedEntity): void {
    const { type, isMentioned, createdAt } = entity;
    // An entity keeps the value that has found it, which a trigger may have tidied, or which has another spelling.
    const kept = this.#present.get(entity)?.isIdentified && uniqueOf(entity);
    const properties = [...entity.properties, ...entity.further].filter(([name]) => name !== kept);
    const id = this.#ids.get(entity);
    if (id === undefined) {
      const given = {
        ...Object.fromEntries(properties.filter(([, value]) => value !== null)),
        ...this.#markOf(entity),
      };
      this.#ids.set(entity, `#${this.#lines.length}`);
      this.#add(entity, { createEntity: { type: type.type, properties: given, createdAt } });
    } else if (!isMentioned && this.#present.get(entity)?.isIdentified)
      // Any other one was found by having these properties.
      this.#add(entity, { updateEntity: { id, properties: Object.fromEntries(properties), createdAt } });
  }

  #operationsFor(links: readonly SeedLink[]): number {
    return links.length + links.flatMap((link) => this.#replaced.get(link) ?? []).length;
  }

  #writeLink(entity: SeedEntity, link: SeedLink): void {
    const { association, to, properties } = link;
    const ends = { from: this.#ids.get(entity), type: association.type, to: this.#ids.get(to) };
    for (const before of this.#replaced.get(link) ?? [])
      this.#add(entity, { removeAssociation: { ...ends, to: before } });
    const given = properties.size === 0 ? {} : { properties: Object.fromEntries(properties) };
    this.#add(entity, { addAssociation: { ...ends, ...given, time: this.#timeOf(entity, link) } });
  }

  /**
   * The time of an association, by which lists and feeds are ordered. A single one is as old as its entity, and any
   * other as the younger of its ends that have a time. Undefined: it keeps its time, or gets that of the commit.
   */
  #timeOf(entity: SeedEntity, { association, to }: SeedLink): string | undefined {
    const isNew = (end: SeedEntity): boolean => !this.#present.has(end);
    if (!association.isList)
      return isNew(entity) || this.#present.get(entity)?.isIdentified ? entity.createdAt : undefined;
    return [entity, to].some(isNew)
      ? oldestFirst([entity, to].filter(({ createdAt }) => createdAt)).at(-1)?.createdAt
      : undefined;
  }

  #add({ line }: SeedEntity, operation: object): void {
    this.#lines.push({ line, operation });
    // A character has up to three bytes.
    this.#bytes += JSON.stringify(operation).length * 3;
  }

  async #flush(steps: readonly Step[]): Promise<void> {
    const lines = this.#lines;
    if (lines.length === 0) return;
    const advice = this.commitIndex === 0 ? 'nothing was written' : 'correct it, and start again';
    const { ids, index } = await this.#send({ lines, advice, isComplete: true });
    for (const { entity } of steps) {
      const id = this.#ids.get(entity);
      const made = id?.startsWith('#') ? ids[Number(id.slice(1))] : null;
      if (!made) continue;
      this.#ids.set(entity, made);
      this.created += 1;
    }
    this.commitIndex = index;
  }
}
