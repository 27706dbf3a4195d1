import { expect, test } from 'vitest';
import { shownProperties } from './shown-fields.ts';
import { property } from './testing/types.ts';

const names = ['function', 'input', 'at', 'schedule', 'times', 'failures', 'error'];
const type = { type: 'Job', properties: names.map((name) => property(name, 'String')) };
const shown = (job: Record<string, unknown>) =>
  Object.fromEntries(shownProperties(type, 'Job').map(({ heading, valueIn }) => [heading, valueIn(job)]));

test('a job begins with its failures, and has its key and its cron expression under these names', () => {
  expect(Object.keys(shown({}))).toEqual(['function', 'failures', 'error', 'at', 'schedule', 'key', 'input']);
  expect(shown({ schedule: '#close two words', times: null })).toMatchObject({ key: 'two words', schedule: null });
  expect(shown({ schedule: 'digest', times: '0 7 * * 1' })).toMatchObject({ key: null, schedule: '0 7 * * 1' });
  expect(shown({ schedule: 'migration fillNames' })).toMatchObject({ key: null });
});

test("an app's own type Job is shown as it is declared", () => {
  expect(shownProperties(type, 'InstafaceJob').map(({ heading }) => heading)).toEqual(names);
});
