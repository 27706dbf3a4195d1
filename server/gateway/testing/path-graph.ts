import type { Operation } from '#server/graph/evaluation/command.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { schemaWith, TestGateway, type ServedSchema } from './test-gateway.ts';

/** People and their posts, with further fields for each. `rules`: directives for both types. */
export function pathSchema({ person = '', post = '', rules = ['', ''] }): ServedSchema {
  return schemaWith(`
    type Person @entity(key: "name", plural: "people") ${rules[0]} {
      name: String! @index
      rank: Int @index
      following: [Person!]! @association(type: "follows", inverse: "followedby")
      followers: [Person!]! @association(type: "followedby", inverse: "follows")
      muted: [Person!]! @association(type: "mutes")
      posts: [Post!]! @association(type: "wrote", inverse: "writtenby")
      boosts: [Post!]! @association(type: "boosts", inverse: "boostedby")
      ${person}
    }
    type Post @entity(key: "name") ${rules[1]} {
      name: String! @index
      rank: Int @index
      author: Person @association(type: "writtenby", inverse: "wrote")
      boostedBy: [Person!]! @association(type: "boostedby", inverse: "boosts")
      replyOf: Post @association(type: "answers", inverse: "answeredby")
      replies: [Post!]! @association(type: "answeredby", inverse: "answers")
      ${post}
    }`);
}

/** From, association type, to, and the time in milliseconds. */
export type Link = readonly [string, string, string, number];

/** A graph of such a schema, whose entities are known by their names. */
export class PathGraph extends TestGateway {
  readonly ids = new Map<string, EntityId>();

  async create(
    type: string,
    names: readonly string[],
    rankOf = (_index: number): number | null => null,
  ): Promise<void> {
    await this.#send(
      names.map((name, index): Operation => {
        const rank = rankOf(index);
        return { kind: 'create-entity', type, properties: { name, ...(rank !== null && { rank }) } };
      }),
    );
    for (const { id, properties } of this.node.state.graph.entities.values())
      if (typeof properties['name'] === 'string') this.ids.set(properties['name'], id);
  }

  async link(links: readonly Link[]): Promise<void> {
    await this.#send(
      links.map(([from, type, to, time]) => {
        const ends = { from: this.idOf(from), to: this.idOf(to) };
        return { kind: 'add-association', ...ends, type, time, properties: {}, ifPresent: 'keep' };
      }),
    );
  }

  idOf(name: string): EntityId {
    const id = this.ids.get(name);
    if (id === undefined) throw new Error(`there is no ${name}`);
    return id;
  }

  async #send(all: readonly Operation[]): Promise<void> {
    for (let start = 0; start < all.length; start += 1_000) {
      const command = { operations: all.slice(start, start + 1_000) };
      await this.node.mutate({ command, idempotencyKey: null, requestId: 'r', traceparent: null });
    }
  }
}
