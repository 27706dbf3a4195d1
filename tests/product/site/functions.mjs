// The functions of every random app. Their inputs say what they do.
import { hash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** Long texts fit neither into a message nor into the input of a job. There, a run of one character is written as in the report of a failure. */
const shortened = (text) => text.replace(/(.)\1{999,}/g, (run, character) => `‹${run.length} ${character}›`);
const expanded = (text) => text.replace(/‹(\d+) (.)›/g, (_, length, character) => character.repeat(Number(length)));

/** Calls members of `graph`, such as `createTool`. `#0` in an input stands for the result of the first call. */
function call(calls, graph) {
  const results = [];
  const revive = (_, value) => (/^#\d+$/.test(JSON.stringify(value).slice(1, -1)) ? results[value.slice(1)].id : value);
  const make = ({ name, input, asOperator }) =>
    (asOperator ? graph.operator : graph)[name](JSON.parse(JSON.stringify(input), revive));
  for (const each of calls) {
    if (each.caught && typeof orCode(() => make(each.caught)) !== 'string')
      throw new TypeError(`${each.caught.name} was allowed`);
    results.push(make(each));
  }
  return results;
}

/** The result, or the code of a refusal. */
function orCode(act) {
  try {
    return act();
  } catch (error) {
    if (error.code === undefined) throw error;
    return error.code;
  }
}

export const callForNothing = ({ calls }, graph) => void call(calls, graph);
export const callUnderRule = callForNothing;
export const callForOne = ({ calls }, graph) => call(calls, graph).at(-1);
export const callForRequired = callForOne;
export const callForList = ({ calls }, graph) => call(calls, graph).filter((entity) => entity !== null);

export const callForValue = (input, graph) => ({ count: input.calls.length, entities: callForList(input, graph) });

export async function relay({ request, asOperator }, client) {
  await (asOperator ? client.operator : client).execute(request.query, request.variables);
  return true;
}

/** Answers with the data of a query, also if a part of it has failed. */
export async function relayLive({ request, asOperator }, client) {
  const data = await (asOperator ? client.operator : client)
    .execute(request.query, request.variables)
    .catch((error) => error.data);
  return data?.it ?? null;
}

export const routes = { executeAll: { method: 'GET', path: '/api/execute', call: ['everybody'] } };

/** Executes documents with the rights of its caller, and answers the data of the last one. */
export async function executeAll(request, client) {
  let data = null;
  for (const query of new URL(request.url).searchParams.getAll('query')) data = await client.execute(query);
  return Response.json(data);
}

/** The trigger of marks. Their texts say what it does. */
export function Mark(now, before, { operator }) {
  if (now?.text?.startsWith('stamp'))
    operator.updateMark({ id: now, text: `stamp ${Date.now()} ${Math.random().toFixed(12)}` });
  if (now?.text === 'counts') {
    const busy = operator.mark(now.next.first(1)[0]);
    const { text } = operator.updateMark({ id: busy, text: String(Number(busy.text) + 1) });
    operator.updateMark({ id: now, text: `number ${text}` });
  }
  if (before?.text !== 'counted') return;
  for (const endMs = performance.now() + 10; performance.now() < endMs;);
  if (now !== null) return;
  const counter = operator.mark(before.next.first(1)[0]);
  operator.updateMark({ id: counter, text: String(Number(counter.text) + 1) });
}

/** A migration. */
export async function visit({ ids }) {
  appendFileSync(new URL('visited.log', import.meta.url), ids.map((id) => `${id}\n`).join(''));
}

export function callForVisitors({ calls, caller }, graph) {
  const { me } = graph.operator;
  if ((me?.tag ?? null) !== caller || graph.me?.id !== me?.id)
    throw new TypeError(`the caller is ${me?.tag}, not ${caller}`);
  return callForList({ calls }, graph);
}

export function makeMistake({ calls, mistake }, graph) {
  call(calls, graph);
  if (mistake === 'invalid date') graph.later(job, {}, { at: new Date(Number.NaN) });
  if (mistake === 'unknown field') graph.createMark({ txet: 'misspelt' });
  if (mistake === 'no input') graph.createMark(7);
  if (mistake === 'type error') graph.nothing.here();
}

/** It refuses with what it has read after its calls, which also tests the details of a refusal. */
export function describe({ query, id, fields, calls, asOperator }, graph) {
  call(calls, graph);
  const [entity, whole] = [(asOperator ? graph.operator : graph)[query](id), graph.operator[query](id)];
  const plain = (name) => {
    const value = entity[name];
    if (value === null || typeof value !== 'object' || value instanceof Date) return value;
    if (value.tag !== undefined) return value.tag;
    const tags = value.first(100).map(({ tag }) => tag);
    if (
      whole[name].first(100).some((end) => value.has(end) !== tags.includes(end.tag)) ||
      value.first(1)[0]?.tag !== tags[0]
    )
      throw new TypeError(`the reads of ${name} disagree`);
    return { totalCount: value.count, unordered: tags };
  };
  throw Object.assign(new Error(shortened(JSON.stringify(fields.map((name) => orCode(() => plain(name)))))), {
    reason: 'READ',
    field: query,
  });
}

/** It refuses with the answers that it gets after its calls. */
export function answer({ calls, questions }, graph) {
  call(calls, graph);
  const answerTo = ({ may, asOperator, query, by, id, list, where, orderBy, first }) => {
    if (may) return (asOperator ? graph.operator : graph).may(...may);
    if (by) return graph[query](by)?.tag ?? null;
    const whole = graph[query](id)[list];
    const filtered = where ? whole.where(where) : whole;
    const tagsOf = (entities, length) => entities.first(length).map(({ tag }) => tag);
    const sorted = orderBy && filtered.orderBy(orderBy).thenBy({ tag: 'ASC' });
    if (sorted) return { count: sorted.count, tags: tagsOf(sorted, first) };
    const tags = tagsOf(filtered, 100);
    const inListOrder = tagsOf(whole, 100).filter((tag) => tags.includes(tag));
    if (String(inListOrder) !== String(tags) || tagsOf(filtered, 1)[0] !== tags[0])
      throw new TypeError(`a condition has changed the order of ${list}`);
    return { count: filtered.count, tags: tags.toSorted() };
  };
  throw new Error(JSON.stringify(questions.map((question) => orCode(() => answerTo(question)))));
}

export function orderJobs({ jobs }, graph) {
  for (const input of jobs) graph.later(job, JSON.parse(shortened(JSON.stringify(input))));
}

/** Each attempt adds a line to the file `jobs.log`: the name of the job, and the code with which its mutation was refused. */
export async function job({ name, request, trouble }, client) {
  const file = new URL('jobs.log', import.meta.url);
  const errors = [];
  if (request)
    await client
      .execute(request.query, JSON.parse(expanded(JSON.stringify(request.variables))))
      .catch((error) => errors.push(error.code));
  appendFileSync(file, `${JSON.stringify({ name, errors })}\n`);
  // The others are still running when the one with a mutation fails.
  if (!request) for (let left = 4; left > 0; left--) await client.execute('{ marks { totalCount } }');
  if (readFileSync(file, 'utf8').split(`"${name}"`).length > 2) return;
  if (trouble === 'throws') throw new Error('the first attempt fails');
  if (trouble === 'exits') process.exit(1);
}

/** These two never come due. */
export async function remind() {}
export async function expire() {}

/** `by` is `graph` or `client`. A change without a year cancels. */
const changeJob = (by, { name, key, year }) =>
  year
    ? by.later({ remind, expire }[name], year, { key, at: new Date(`${year}`) })
    : by.cancel({ remind, expire }[name], key);

export function changeJobs({ changes, refuses }, graph) {
  for (const change of changes) changeJob(graph, change);
  if (refuses) throw new Error('nothing changes');
}

/** Makes the changes, and queues a job that notes the hash of a file. Its first attempt fails after that. */
export async function changeJobsAndRead({ changes, query, name }, client) {
  for (const change of changes) await changeJob(client, change);
  await client.later(noteHash, { query, name });
  const mark = new URL(`${name}.tried`, import.meta.url);
  if (existsSync(mark)) return;
  appendFileSync(mark, '');
  throw new Error('the first attempt fails');
}

export async function noteHash({ query, name }, client) {
  const file = await client.readFile((await client.execute(query)).it.attachment);
  const line = JSON.stringify([client.key, hash('sha256', await file.bytes())]);
  appendFileSync(new URL(`${name}.hashes`, import.meta.url), `${line}\n`);
}

/** Sends each request as its person, and notes the data or the code. Its first attempt fails after that. */
export async function actAsPeople({ name }, client) {
  const answers = [];
  for (const { handle, query, variables } of JSON.parse(
    readFileSync(new URL(`${name}.requests`, import.meta.url), 'utf8'),
  ))
    answers.push(
      await client
        .as(handle)
        .query(query, variables)
        .then(
          (data) => ({ data }),
          ({ code, data }) => ({ code, data }),
        ),
    );
  const file = new URL(`${name}.answers`, import.meta.url);
  const isFirst = !existsSync(file);
  appendFileSync(file, `${JSON.stringify(answers)}\n`);
  if (isFirst) throw new Error('the first attempt fails');
}

export async function sendAccountLink({ purpose, email, code }) {
  appendFileSync(new URL(`${purpose}-${email}.log`, import.meta.url), `${code}\n`);
}
