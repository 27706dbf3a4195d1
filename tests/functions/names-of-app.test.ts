// Goal: the names of an app work even if Instaface or JavaScript has them too, and functions get what their types promise.
// Method: one app with such names, whose functions are compiled and called.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { typesCommand } from '#server/command-line/check-command.ts';
import { appWith, change, codeOf } from './app-with-functions.ts';

const types = [
  'Association',
  'Cluster',
  'Database',
  'LogEntry',
  'TimelineItem',
  'Client',
  'Date',
  'Me',
  'New',
  'Later',
  'Cancel',
  'JobClient',
  'May',
  'Operator',
  'Name',
];
const schema = `
  enum Role { MEMBER ADMIN } enum Consistency { SOFT } enum ChangeKind { SMALL }
  ${types.map((type) => `type ${type} @entity { name: String }`).join('\n')}
  type Record @entity { title: String constructor: Me @association(type: "by") }
  type Place { role: Role }
  type List @entity {
    type: Role! title: String due: DateTime size: Int! @computed(count: "records") subject: Entity @association(type: "about")
    records: [Record!]! @association(type: "holds", properties: "Place")
  }
  input Reference { amounts: [Int!] @constraint(min: 1, maxItems: 2) others: [Reference!] times: Int! = 1 }
  extend type Mutation { copy: List! give(reference: Reference, cents: Int @constraint(min: 1), tip: Int! = 2): Boolean }`;
const functions = `
  import type { Functions, ListEntity } from './instaface.types.ts';
  export const give: Functions['give'] = ({ reference, tip }) => void [tip.toFixed(), reference?.times.toFixed()];
  export const tidy = async () => {};
  export const copy: Functions['copy'] = (_, graph): ListEntity => {
    const list = graph.createList({ type: 'ADMIN', due: new Date(0) });
    const names = [graph.meEntity(graph.createMe({})).type, graph.new(graph.createNew({})).type, graph.later(graph.createLater({})).type,
      graph.operator(graph.operator.createOperator({})).type, graph.operator.name(graph.createName({})).type];
    graph.later(tidy, undefined);
    graph.cancel(tidy, graph.cancel(graph.createCancel({})));
    if (!graph.may('read', graph.may(graph.createMay({}))) || !graph.may('createList', {})) throw new Error('no right');
    const { id, createdAt, updatedAt, ...values } = graph.updateList({ ...list, title: [list.__typename, ...names].join() });
    // @ts-expect-error A spread has no associations.
    if (values.records !== undefined) throw new Error('a list was copied');
    if (list.records.where({ id: { eq: list.records.first(1)[0] ?? null }, constructor: undefined }).orderBy({ createdAt: 'ASC' }).count > 0) throw new Error('found');
    // @ts-expect-error It has no index.
    void (() => list.records.orderBy({ title: 'ASC' }));
    const record = graph.createRecord({ title: 'Blue', constructor: undefined });
    return graph.createList({ ...values, records: [{ ...record, role: list.type }] });
  };`;

test('an app keeps its names, its entities can be spread, and the constraints of its inputs hold', async () => {
  const { graph, folder, lines } = await appWith(schema, functions);
  await expect(change(graph, '{ give(cents: 0) }')).rejects.toMatchObject({ code: 'BAD_INPUT' });
  expect(await change(graph, '{ give(cents: 1) }')).toEqual({ give: true });
  const copy =
    '{ copy { type title due records { edges { properties { role } node { maker: constructor { id } } } } } }';
  expect(await change(graph, copy)).toEqual({
    copy: {
      type: 'ADMIN',
      title: 'List,Me,New,Later,Operator,Name',
      due: new Date(0).toISOString(),
      records: { edges: [{ properties: { role: 'ADMIN' }, node: { maker: null } }] },
    },
  });
  const lineOfRecord = schema.split('\n').findIndex((line) => line.includes('type Record')) + 1;
  expect(lines.filter((line) => line.includes('SCHEMA_WARNING'))).toEqual([
    expect.stringMatching(`graphql:${lineOfRecord}: .* has constructor`),
  ]);
  for (const type of types) await change(graph, `{ create${type}(input: { name: "a" }) { commit { index } } }`);
  const { declared } = await graph.query<{
    declared: { entityTypes: { type: string; plural: string }[] };
  }>('{ declared { entityTypes { type plural } } }');
  for (const { plural } of declared.entityTypes.filter(({ type }) => types.includes(type)))
    expect(await graph.query(`{ all: ${plural}(first: 1) { nodes { name } } }`)).toEqual({
      all: { nodes: [{ name: 'a' }] },
    });
  expect(await graph.query('query @read(consistency: LINEARIZABLE) { cluster { nodes { role } } }')).toEqual({
    cluster: { nodes: [{ role: 'LEADER' }] },
  });

  const give = (reference: string) => codeOf(change(graph, `{ give(reference: ${reference}) }`));
  expect(await give('{ amounts: [1, 2], others: [{}] }')).toBe('done');
  expect(await give('{ amounts: [1, 2, 3] }')).toBe('BAD_INPUT');
  expect(await give('{ others: [{ amounts: [0] }] }')).toBe('BAD_INPUT');

  await typesCommand({ schema: join(folder, 'instaface.graphql') });
  const compilerOptions = { strict: true, noEmit: true, allowImportingTsExtensions: true, lib: ['es2022'], types: [] };
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  const compiler = join(import.meta.dirname, '../../node_modules/.bin/tsc');
  expect(spawnSync(compiler, ['-p', folder], { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});
