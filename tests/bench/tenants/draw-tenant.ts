// The data of one tenant. It follows from the app and the tenant's number alone, so it is the same beside any number of others.
import { upTo } from '../support/app-graph.ts';
import { edgeOf, statuses } from './app-schema.ts';
import { Chance, inTurn } from './chance.ts';
import { hasMembers, membershipOf, singular, type App, type Level } from './draw-app.ts';

/** The people of the first tenants ask. The others are only in their way. */
export const ownTenants = 2;
const counts = { admins: 2, guests: 6, tags: 6, blockers: 3, friends: 5, follows: 3 };
/** Other tenants are smaller, since writing them takes much of a run's time. `team`: the most members of a group. */
const sizes = {
  own: { people: 24, team: 14, group: 4, item: 200, detail: 160 },
  other: { people: 10, team: 4, group: 4, item: 110, detail: 70 },
};

const syllables = 'bal cor dun fex gim hop jat kel'.split(' ');
const words = syllables.flatMap((first) => syllables.map((second) => first + second));
/** The first words are more frequent. */
export const drawWord = (chance: Chance): string => chance.oneOf(words.slice(0, 1 + chance.below(words.length)));

export const days = 300;
export const dateOf = (day: number): string => new Date(Date.UTC(2025, 0, 1) + day * 86_400_000).toISOString();

/** An entity. */
export interface Thing {
  /** Its name in both graphs, whose ids differ. */
  readonly ref: string;
  readonly type: string;
  /** When it was created. It is later than the days of the things that it links to. */
  readonly day: number;
  readonly properties: object;
  readonly links: readonly (readonly [type: string, to: Thing])[];
  readonly parent: Thing | null;
  /** The people who work with it: its members, or those of its parent. */
  readonly team: readonly Thing[];
}

export interface Tenant {
  readonly slug: string;
  readonly root: Thing;
  readonly tags: readonly Thing[];
  readonly things: readonly Thing[];
}

/** A few people of the first tenant also belong to the other own tenants. */
export function drawTenants(app: App, others: number): readonly Tenant[] {
  const first = drawTenant(app, 0, []);
  const guests = first.root.team.slice(-counts.guests);
  const rest = upTo(ownTenants + others).slice(1);
  return [first, ...rest.map((number) => drawTenant(app, number, number < ownTenants ? guests : []))];
}

/** The person whom the strangers follow. They work with the last entity of the first tenant. */
export function celebrityOf(tenants: readonly Tenant[]): Thing {
  const { things } = inTurn(tenants, 0);
  return inTurn(inTurn(things, things.length - 1).team, 0);
}

/** People who belong to no tenant and only follow the celebrity. No answer shows or counts them. */
export function strangersOf(tenants: readonly Tenant[], count: number): readonly Thing[] {
  const links = [[personEdge('follows'), celebrityOf(tenants)]] as const;
  const stranger = { type: 'Person', properties: { name: 'Unknown', isStaff: false }, links, parent: null, team: [] };
  return upTo(count).map((nth) => ({ ...stranger, ref: `stranger${nth}`, day: (days * nth) / count }));
}

function drawTenant(app: App, number: number, guests: readonly Thing[]): Tenant {
  const drawing = new TenantDrawing(app, number);
  const root = drawing.root(drawing.people(), guests);
  const tags = upTo(counts.tags).map(() =>
    drawing.add('Tag', { day: 4, links: [[edgeOf({ type: 'Tag' }, singular(app.tenant)), root]] }),
  );
  let parents: readonly Thing[] = [root];
  for (const level of app.levels) parents = drawing.level(level, { parents, tags });
  return { slug: slugOf(number), root, tags, things: drawing.things };
}

const personEdge = (field: string): string => edgeOf({ type: 'Person' }, field);
const slugOf = (number: number): string => `tenant${number}`;

class TenantDrawing {
  readonly things: Thing[] = [];
  readonly #app: App;
  readonly #number: number;
  readonly #chance: Chance;
  readonly #sizes: typeof sizes.own;

  constructor(app: App, number: number) {
    this.#app = app;
    this.#number = number;
    this.#sizes = number < ownTenants ? sizes.own : sizes.other;
    this.#chance = new Chance(app.seed, 1, number);
  }

  /** Adds a part of a day to `day`, so that the things of all tenants are mixed in time. */
  add(type: string, thing: Pick<Thing, 'day'> & Partial<Thing>): Thing {
    const ref = `t${this.#number}-${type.toLowerCase()}${this.things.length}`;
    const day = thing.day + this.#chance.fraction() / 2;
    const added = { ref, type, properties: {}, links: [], parent: null, team: [], ...thing, day };
    this.things.push(added);
    return added;
  }

  /** Each person is linked to some who came before. The last ones have each blocked somebody. */
  people(): readonly Thing[] {
    const people: Thing[] = [];
    const to = (field: string, count: number): Thing['links'] =>
      this.#chance.someOf(people, Math.min(count, people.length)).map((other) => [personEdge(field), other]);
    for (let left = this.#sizes.people; left > 0; left--) {
      const links = [
        ...to('friends', counts.friends),
        ...to('follows', counts.follows),
        ...to('followers', counts.follows),
        ...to('blocked', left <= counts.blockers ? 1 : 0),
      ];
      people.push(this.add('Person', { day: -left, links, properties: { name: this.#text(2), isStaff: false } }));
    }
    return people;
  }

  /** The last person is banned. */
  root(people: readonly Thing[], guests: readonly Thing[]): Thing {
    const { tenant } = this.#app;
    const links = people.slice(-1).map((person) => [edgeOf(tenant, 'banned'), person] as const);
    const properties = { slug: slugOf(this.#number) };
    return this.#addWithMembers(tenant, { day: 2, team: [...people, ...guests], links, properties });
  }

  level(level: Level, { parents, tags }: Record<'parents' | 'tags', readonly Thing[]>): readonly Thing[] {
    const chance = this.#chance;
    const count = level.kind === 'tenant' ? 1 : this.#sizes[level.kind];
    return upTo(count).map((nth) => {
      // The first parents have the most.
      const parent = chance.oneOf(parents.slice(0, 1 + chance.below(parents.length)));
      const to = (field: string, targets: readonly Thing[]) =>
        targets.map((target) => [edgeOf(level, field), target] as const);
      const links = [
        ...to(singular(parent), [parent]),
        ...to('owner', chance.someOf(parent.team, 1)),
        ...to('assignee', chance.someOf(parent.team, chance.happens(0.7) ? 1 : 0)),
        ...(level.kind === 'item' ? to('tags', chance.someOf(tags, chance.below(3))) : []),
        ...(level.kind === 'item' ? to('watchers', chance.someOf(parent.team, chance.below(2))) : []),
      ];
      const thing = { parent, links, properties: this.#properties(level, nth) };
      if (hasMembers(level))
        return this.#addWithMembers(level, { ...thing, day: 5, team: chance.someOf(parent.team, this.#sizes.team) });
      const day = level.kind === 'item' ? 7 + chance.below(days) : parent.day + 1 + chance.below(5);
      return this.add(level.type, { ...thing, day, team: parent.team });
    });
  }

  #properties({ kind }: Level, nth: number): object {
    const chance = this.#chance;
    const mayPublish = this.#number < ownTenants || this.#app.othersPublish;
    const isPublic = (kind === 'group' ? nth === 2 : chance.happens(0.1)) && mayPublish;
    return {
      title: this.#text(4),
      // An archived group could hide most of a tenant from its own people.
      status: kind === 'group' && nth < 3 ? 'OPEN' : chance.oneOf(statuses),
      visibility: isPublic ? 'PUBLIC' : chance.happens(0.3) ? 'PRIVATE' : 'INTERNAL',
      priority: chance.below(5),
      ...(chance.happens(0.8) && { amount: chance.below(1_000) }),
      ...(chance.happens(0.5) && { dueAt: dateOf(chance.below(days)) }),
    };
  }

  /** The first of the team are its admins. */
  #addWithMembers(level: Level, thing: Pick<Thing, 'day' | 'team' | 'links'> & Partial<Thing>): Thing {
    const { team, links, day } = thing;
    if (this.#app.membership === 'list') {
      const members = team.map((person) => [edgeOf(level, 'members'), person] as const);
      const admins = team.slice(0, counts.admins).map((person) => [edgeOf(level, 'admins'), person] as const);
      return this.add(level.type, { ...thing, links: [...links, ...members, ...admins] });
    }
    const added = this.add(level.type, thing);
    const membership = membershipOf(level);
    for (const [nth, person] of team.entries())
      this.add(membership.type, {
        day: day + 1,
        properties: { role: nth < counts.admins ? 'ADMIN' : 'MEMBER' },
        links: [
          [edgeOf(membership, singular(level)), added],
          [edgeOf(membership, 'person'), person],
        ],
      });
    return added;
  }

  #text(length: number): string {
    return upTo(length)
      .map(() => drawWord(this.#chance))
      .join(' ');
  }
}
