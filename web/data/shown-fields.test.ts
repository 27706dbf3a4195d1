import { expect, test } from 'vitest';
import { shownProperties } from './shown-fields.ts';
import { property } from './testing/types.ts';

const names = ['function', 'input', 'at', 'schedule', 'times', 'failures', 'error'];
const type = { type: 'Job', properties: names.map((name) => property(name, 'String')) };
const shown = (jobType: string) =>
  shownProperties(type, jobType).map(({ property: { name }, isProblem }) => (isProblem ? `${name}!` : name));

test('a job begins with its failures', () => {
  expect(shown('Job')).toEqual(['function', 'failures!', 'error!', 'at', 'schedule', 'times', 'input']);
});

test("an app's own type Job is shown as it is declared", () => {
  expect(shown('InstafaceJob')).toEqual(names);
});
