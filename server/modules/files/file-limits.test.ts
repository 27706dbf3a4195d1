import { expect, test } from 'vitest';
import { checkFile, labelOf } from './file-limits.ts';

const check = (name: string, type: string, wanted: string) => () =>
  checkFile({ ...labelOf(name, type), size: 1 }, 'file', { types: [wanted] });

test.each([
  ['a.zip', 'application/x-zip-compressed', 'application/zip'],
  ['a.zip', 'application/zip', 'application/x-zip-compressed'],
  ['A.CSV', 'application/vnd.ms-excel', 'text/csv'],
  ['a.csv', 'application/vnd.ms-excel', 'application/vnd.ms-excel'],
  ['a.pdf', '', 'application/pdf'],
  ['a.mov', 'application/octet-stream', 'video/*'],
  ['memo', 'audio/x-m4a', 'audio/mp4'],
  ['a.pdf', '', 'application/octet-stream'],
])('%s of the type "%s" counts as %s', (name, type, wanted) => {
  expect(check(name, type, wanted)).not.toThrow();
});

test.each([
  ['a.xls', 'application/vnd.ms-excel', 'text/csv'],
  ['a.pdf', 'text/html', 'application/pdf'],
  ['a.pdf.exe', '', 'application/pdf'],
  ['pdf', '', 'application/pdf'],
])('%s of the type "%s" does not count as %s', (name, type, wanted) => {
  expect(check(name, type, wanted)).toThrow('must be one of');
});

test('a given type is stored as it is, so that an import gets the same address', () => {
  for (const type of ['application/octet-stream', 'application/x-zip-compressed'])
    expect(labelOf('a.zip', type).type).toBe(type);
});
