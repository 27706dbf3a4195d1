// Goal: the examples of rights and filtered lists in the manual do what it says. Method: each is the body of a mutation.
import { beforeEach, expect, test } from 'vitest';
import { appWith, change, setFunctionTimeLimit } from '#tests/functions/app-with-functions.ts';
import { examplesOf } from '#tests/manual/examples.ts';

function exampleOf({ chapter, language }: Readonly<Record<'chapter' | 'language', string>>, part: string): string {
  const examples = examplesOf('docs/reference/functions.md').filter(
    (each) => each.chapter === chapter && each.language === language,
  );
  return examples.find(({ text }) => text.includes(part))?.text ?? expect.unreachable(part);
}

const schema = `extend schema @strict
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) { handle: String! }
type Project @entity @access(read: ["everybody"]) @right(name: "lead", who: ["team"]) { isActive: Boolean team: [Person!]! @association(type: "team", inverse: "teamof") }
type Issue @entity @access(read: ["project.team"], create: ["project.team"]) { project: Project! @association(type: "in", inverse: "has") }
type Mention @entity { comment: Issue @association(type: "of") person: Person @association(type: "names") }
enum State { GOING WAITING }
type Event @entity { capacity: Int! rsvps: [Rsvp!]! @association(type: "rsvps", inverse: "to") }
type Rsvp @entity { state: State! @index }
extend type Mutation { file: Boolean @visitors fill: [String!]! @access(call: ["everybody"]) }`;

beforeEach(() => setFunctionTimeLimit());

test('a function asks for a right, and fills seats from a waiting list', { timeout: 60_000 }, async () => {
  const place = { chapter: 'Inside a commit', language: 'ts' };
  const functions = `
    export function file(_, graph) {
      const person = graph.person({ handle: 'ada' });
      const project = graph.operator.createProject({ team: [person] });
      const comment = graph.operator.createIssue({ project });
      ${exampleOf(place, 'graph.may(')}
    }
    export function fill(_, graph) {
      const rsvps = ['GOING', 'WAITING', 'WAITING'].map((state) => graph.createRsvp({ state }));
      const event = graph.createEvent({ capacity: 2, rsvps });
      ${exampleOf(place, 'event.rsvps.where(')}
      return rsvps.map((rsvp) => graph.rsvp(rsvp).state);
    }`;
  const { graph } = await appWith(schema, functions, { memory: true, social: false });
  for (const handle of ['ada', 'bob'])
    await change(graph, `{ createPerson(input: { handle: "${handle}" }) { __typename } }`);
  expect(await change(graph.as('ada'), '{ file }')).toEqual({ file: true });
  expect(await graph.query('{ mentions { totalCount } }')).toEqual({ mentions: { totalCount: 1 } });
  expect(await graph.query('{ projects { nodes { isActive } } }')).toEqual({
    projects: { nodes: [{ isActive: true }] },
  });
  await expect(change(graph.as('bob'), '{ file }')).rejects.toThrow('only the team files issues');
  expect(await change(graph, '{ fill }')).toEqual({ fill: ['GOING', 'GOING', 'WAITING'] });
});
