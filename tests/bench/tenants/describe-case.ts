// The text that a run prints for a case.
import { ancestorsOf, type App } from './draw-app.ts';
import type { Case } from './draw-case.ts';
import type { Verdict } from './judge-case.ts';
import type { Price } from './price-cases.ts';

export function headlineOf({ id, name }: Case, verdict: Verdict): string {
  if (verdict.kind === 'failed') return `${id} FAILS: ${name}: ${verdict.message}`;
  const { few, many, grows, asksSql } = verdict;
  const marks = [...(grows ? ['GROWS'] : []), ...(asksSql ? ['ASKS SQL'] : [])].join(' and ') || 'is steady';
  const factor = (many.microseconds / few.microseconds).toFixed(1);
  const times = `${few.microseconds.toFixed(0)} → ${many.microseconds.toFixed(0)} µs (× ${factor})`;
  const statements = asksSql ? `, ${few.statements.toFixed(2)} → ${many.statements.toFixed(2)} statements` : '';
  return `${id} ${marks}: ${name}: ${times}, ${few.kiB.toFixed(0)} → ${many.kiB.toFixed(0)} KiB${statements}`;
}

export function priceLineOf({
  page,
  microsecondsEach,
  microseconds,
  kiBEach,
  kiB,
  entities,
  statements,
}: Price): string {
  const sql = statements > 0 ? `, ASKS SQL: ${statements.toFixed(2)} statements` : '';
  const request = `${microseconds.toFixed(0)} µs and ${kiB.toFixed(0)} KiB for ${entities.toFixed(0)} entities${sql}`;
  return `${page.id} costs ${microsecondsEach.toFixed(1)} µs and ${kiBEach.toFixed(1)} KiB an entity (${request}): ${page.name}`;
}

/** The rules that bear on a case, and one of its requests. */
export function detailsOf(app: App, page: Case): readonly string[] {
  const { level } = page;
  const levels = level ? [level, ...ancestorsOf(level)] : [app.tenant];
  const fields = level === app.item ? (['amount', 'watchers'] as const) : [];
  const [request] = page.requestsOf(0);
  return [
    `app: membership: ${app.membership}; title: ${app.search}` +
      (app.othersPublish ? '; other tenants have public data' : ''),
    ...levels.map(({ type, rule }) => `${type}: ${rule}`),
    ...fields.filter((field) => app.rules[field]).map((field) => `${app.item.type}.${field}: ${app.rules[field]}`),
    `Person: ${app.rules.person}`,
    `${request?.document}`,
    `for example by ${request?.person.ref} with ${JSON.stringify(request?.variables)}`,
  ];
}
