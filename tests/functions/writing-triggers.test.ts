// Goal: what a trigger writes is a part of the commit, is checked like any change, and runs further triggers.
import { beforeEach, describe, expect, test, vi } from 'vitest';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change, codeOf, setFunctionTimeLimit, newFolder } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  name: String!
  notices: [Notice!]! @association(type: "got", inverse: "to")
  noticeCount: Int! @computed(count: "notices", includeHidden: true)
}
type Project @entity(key: "slug") @access(read: ["everybody"]) {
  slug: String!
  progress: String
  tasks: [Task!]! @association(type: "has", inverse: "in")
  total: Int! @computed(count: "tasks")
  done: Int! @computed(sum: "tasks.done")
}
type Task @entity @access(read: ["everybody"], write: ["owner"]) {
  title: String
  done: Int
  owner: Person! @association(type: "by", inverse: "owns", onDelete: CASCADE)
  helper: Person @association(type: "helpedby", inverse: "helps")
  project: Project @association(type: "in", inverse: "has", onDelete: CASCADE)
}
type Notice @entity @unique(fields: ["person", "text"]) @access(read: ["person"]) {
  text: String! @constraint(maxLength: 30)
  person: Person! @association(type: "to", inverse: "got", onDelete: CASCADE)
}
type Script @entity(key: "name") @access(read: ["everybody"], write: ["everybody"]) {
  name: String!
  code: String
  value: Int
  log: String
  parts: [Script!]! @association(type: "parts", inverse: "partof")
  whole: Script @association(type: "partof", inverse: "parts")
}`;

const functions = `
const codeOf = (act) => {
  try { act(); return 'done'; } catch (error) { if (!error.code) throw error; return error.code; }
};
export function Project(project, before, graph) {
  if (project !== null) graph.operator.updateProject({ id: project, progress: project.done + ' of ' + project.total });
}
export function Task(task, before, graph) {
  if (task === null) {
    if (before.helper !== null) graph.operator.createNotice({ person: before.helper, text: 'gone: ' + before.title });
    return;
  }
  if (task.title !== task.title.trim()) return void graph.operator.updateTask({ id: task, title: task.title.trim() });
  if (task.title === 'give away') graph.operator.updateTask({ id: task, owner: graph.person({ name: 'bob' }) });
  if (task.title === 'greet' && before === null) graph.operator.createNotice({ person: task.owner, text: 'hello' });
}
export function Notice(notice, before, graph) {
  if (notice?.text === 'gone: precious') throw new Error('this task stays');
  if (notice !== null && before === null) graph.later(mail, notice.text, { at: new Date('9000-01-01') });
}
export function Script(now, before, graph) {
  const { operator } = graph;
  const note = (text) => graph.later(mail, String(text), { at: new Date('9000-01-01') });
  eval((now ?? before).code ?? '');
}
export async function mail() {}`;

type Client = Pick<Graph, 'mutate'>;

async function batch(graph: Client, operations: readonly object[], options = {}): Promise<string[]> {
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  const input = { operations, ...options };
  return (await change<{ batch: { ids: string[] } }>(graph, document, { input })).batch.ids;
}

async function started(options: Parameters<typeof appWith>[2] = { memory: true }) {
  const { graph } = await appWith(schema, functions, { ...options, social: false });
  const [ada = '', bob = '', project = ''] = await batch(graph, [
    { createPerson: { name: 'ada' } },
    { createPerson: { name: 'bob' } },
    { createProject: { slug: 'roof' } },
  ]);
  return { graph, ada, bob, project };
}

async function valuesOf(graph: Graph, list: string, field: string): Promise<string[]> {
  const query = `{ all: ${list}(first: 1000) { nodes { value: ${field} } } }`;
  const { all } = await graph.query<{ all: { nodes: { value: unknown }[] } }>(query);
  return all.nodes.map(({ value }) => String(value)).sort();
}

const script = (graph: Client, name: string, code: string) => batch(graph, [{ createScript: { name, code } }]);

beforeEach(() => setFunctionTimeLimit());

test('a trigger changes its own entity and others, and the answer, ifVersion and live queries go by the result', async () => {
  const { graph, ada, project } = await started();
  const progress: unknown[] = [];
  const live = graph.live<{ project: { progress: string } }>('{ project(slug: "roof") { progress } }');
  const watched = (async () => {
    for await (const data of live)
      if (progress.push(data.project.progress) && data.project.progress === '1 of 1') break;
  })();
  await vi.waitFor(() => expect(progress).toEqual(['0 of 0']));
  const create = '($input: CreateTaskInput!) { createTask(input: $input) { task { id title version } } }';
  const { task } = (
    await change<{ createTask: { task: { id: string; title: string; version: number } } }>(graph.as('ada'), create, {
      input: { title: ' tiles ', owner: ada, project },
    })
  ).createTask;
  expect(task.title).toBe('tiles');
  const update = '($input: UpdateTaskInput!) { updateTask(input: $input) { task { title project { progress } } } }';
  const input = { id: task.id, title: 'slates ', done: 1, ifVersion: task.version };
  expect(await change(graph.as('ada'), update, { input })).toEqual({
    updateTask: { task: { title: 'slates', project: { progress: '1 of 1' } } },
  });
  await watched;
});

test('the rules judge what the client has asked for, and not what triggers make of it', async () => {
  const { graph, ada, bob } = await started();
  await batch(graph.as('ada'), [{ createTask: { title: 'give away', owner: ada } }]);
  expect(await graph.query('{ tasks { nodes { owner { name } } } }')).toEqual({
    tasks: { nodes: [{ owner: { name: 'bob' } }] },
  });
  expect(await codeOf(batch(graph.as('bob'), [{ createTask: { title: 'give away', owner: ada } }]))).toBe('FORBIDDEN');
  await batch(graph.as('bob'), [{ createTask: { title: 'greet', owner: bob } }]);
  expect(await valuesOf(graph, 'people', 'noticeCount')).toEqual(['0', '1']);
  expect(await codeOf(script(graph.as('ada'), 'a', 'graph.createPerson({ name: "cyd" })'))).toBe('FUNCTION_FAILED');
});

test('each run gets the present entity, and as `before` what the last run got, with its lists', async () => {
  const { graph } = await started();
  const grow = `const shown = (each) => each && each.value + '/' + each.parts.count;
    note(shown(before) + ' ' + shown(now));
    if (now.value < 2) operator.createScript({ name: 'part' + now.value, whole: now });
    operator.updateScript({ id: now, value: Math.min(2, now.value + 1) });`;
  await batch(graph, [{ createScript: { name: 'a', code: grow, value: 0 } }]);
  expect(await valuesOf(graph, 'jobs', 'input')).toEqual(['0/0 1/1', '1/1 2/2', 'null 0/0']);
  // Each adds to the next one, whose trigger has not run yet.
  const pass = `const next = graph.script({ name: now.name + 'x' });
    if (before === null && next !== null) operator.updateScript({ id: next, value: next.value + now.value });`;
  await batch(
    graph,
    ['x', 'xx', 'xxx'].map((name) => ({ createScript: { name, code: pass, value: 1 } })),
  );
  expect(await graph.query('{ script(name: "xxx") { value } }')).toEqual({ script: { value: 3 } });
});

test('a cycle is refused with its names, but changes that cancel out end the chain', async () => {
  const { graph } = await started();
  await expect(script(graph, 'a', 'operator.updateScript({ id: now, value: now.value + 1 })')).rejects.toMatchObject({
    code: 'LIMIT_EXCEEDED',
    reason: 'TRIGGER_CYCLE',
    message: expect.stringContaining('after 32 steps: Script -> Script'),
  });
  expect(await valuesOf(graph, 'scripts', 'name')).toEqual([]);
  await script(graph, 'b', 'operator.updateScript({ id: now, value: Math.min(31, now.value + 1) })');
  await script(
    graph,
    'c',
    `for (const value of [1, 2]) operator.updateScript({ id: now, value });
    for (const whole of [null, graph.script({ name: 'b' })]) operator.updateScript({ id: now, whole });`,
  );
  expect(await valuesOf(graph, 'scripts', 'value')).toEqual(['2', '31']);
});

test('each change is checked at once, and a refused one leaves nothing', async () => {
  const { graph, ada } = await started();
  const [task] = await batch(graph, [{ createTask: { title: 'greet', owner: ada } }]);
  const attempts = `const person = graph.person({ name: 'ada' });
    const [hello] = person.notices.first(1);
    if (before === null) operator.updateScript({ id: now, log: [
      () => operator.createNotice({ person, text: 'hello' }),
      () => operator.createNotice({ person, text: 'x'.repeat(31) }),
      () => operator.createPerson({ name: 'bob' }),
      () => operator.updatePerson({ id: person, notices: { disconnect: [hello] } }),
      () => operator.updateNotice({ id: hello, text: 'hi' }),
      () => operator.updateNotice({ id: hello, text: 'hey' }),
      () => operator.createNotice({ person, text: 'hi' }),
    ].map(codeOf).join() + ' ' + person.noticeCount });`;
  await script(graph, 'a', attempts);
  expect(await valuesOf(graph, 'scripts', 'log')).toEqual(['CONFLICT,BAD_INPUT,CONFLICT,CONFLICT,done,done,done 2']);
  await batch(graph, [{ createNotice: { person: ada, text: 'hello' } }]);
  expect(await codeOf(batch(graph, [{ createTask: { title: 'greet', owner: ada } }]))).toBe('CONFLICT');
  expect(await valuesOf(graph, 'tasks', 'id')).toEqual([task]);
});

test('an import keeps the changes of triggers, but not the jobs of those that they cause', async () => {
  const { graph, ada } = await started();
  const notify = 'if (before === null) operator.createNotice({ person: graph.person({ name: "ada" }), text: "new" })';
  const operations = [
    { createEntity: { type: 'Task', properties: { title: ' tiles ' } } },
    { createEntity: { type: 'Task', properties: { title: 'greet' } } },
    { createEntity: { type: 'Script', properties: { name: 'a', code: notify } } },
  ];
  await batch(graph, operations, { allowIncomplete: true });
  await batch(graph, [{ createTask: { title: ' exported ', owner: ada } }], { skipFunctions: true });
  expect(await valuesOf(graph, 'tasks', 'title')).toEqual([' exported ', 'greet', 'tiles']);
  expect([await valuesOf(graph, 'notices', 'text'), await valuesOf(graph, 'jobs', 'input')]).toEqual([['new'], []]);
});

describe.each([5, 260])('a deletion of %i tasks', (count) => {
  /** Ada owns the tasks, and Bob helps with every fifth. The graph is then started again with nothing in memory. */
  async function withTasks() {
    const data = newFolder();
    const { graph: first, ada, bob, project } = await started({ data });
    const tasks = Array.from({ length: count }, (_, nth) => ({
      createTask: { title: `t${nth}`, owner: ada, project, helper: nth % 5 === 0 ? bob : null },
    }));
    const [task] = await batch(first, tasks);
    await batch(first, [{ createTask: { title: 'own', owner: bob, project, done: 1 } }]);
    await first.stop();
    const options = { data, social: false, env: { INSTAFACE_PRELOAD_PERCENT: '0' } };
    const texts = tasks.flatMap(({ createTask: { helper, title } }) => (helper ? `gone: ${title}` : [])).sort();
    return { graph: (await appWith(schema, functions, options)).graph, ada, task, texts };
  }

  test('has the changes of its triggers once, or is refused as a whole', async () => {
    const { graph, ada, task, texts } = await withTasks();
    const leave = () => change(graph, '($ada: ID!) { deletePerson(input: { id: $ada }) { deletedId } }', { ada });
    await batch(graph, [{ updateTask: { id: task, title: 'precious' } }]);
    expect(await codeOf(leave())).toBe('REFUSED');
    expect(await valuesOf(graph, 'notices', 'text')).toEqual([]);
    await batch(graph, [{ updateTask: { id: task, title: 't0' } }]);
    await leave();
    expect(await valuesOf(graph, 'tasks', 'title')).toEqual(['own']);
    expect(await valuesOf(graph, 'projects', 'progress')).toEqual(['1 of 1']);
    expect([await valuesOf(graph, 'notices', 'text'), await valuesOf(graph, 'jobs', 'input')]).toEqual([texts, texts]);
  });

  test('can be begun by a trigger, for which the deleted entities are then gone', async () => {
    const { graph, task, texts } = await withTasks();
    const code = `if (before === null) {
      const person = graph.person({ name: 'ada' });
      operator.createNotice({ person, text: 'farewell' });
      operator.deletePerson({ id: person });
      operator.updateScript({ id: now, log: codeOf(() => operator.updateTask({ id: '${task}', done: 1 })) });
    }`;
    const create = '($code: String!) { createScript(input: { name: "a", code: $code }) { script { log } } }';
    expect(await change(graph, create, { code })).toEqual({
      createScript: { script: { log: 'NOT_FOUND' } },
    });
    expect(await valuesOf(graph, 'tasks', 'title')).toEqual(['own']);
    expect(await valuesOf(graph, 'projects', 'progress')).toEqual(['1 of 1']);
    expect([await valuesOf(graph, 'notices', 'text'), await valuesOf(graph, 'jobs', 'input')]).toEqual([texts, texts]);
  });
});
