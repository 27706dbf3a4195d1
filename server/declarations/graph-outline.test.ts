import { expect, test } from 'vitest';
import { outlineOf, type Claim } from './graph-outline.ts';

const list = (from: string, type: string, inverse: string | null): Claim => ({ from, type, inverse, isList: true });

test('every association of the graph is seen from one end: the one that has many', () => {
  const claims = [
    list('User', 'friend', 'friend'),
    list('User', 'posted', 'postedby'),
    list('User', 'likes', 'likedby'),
    { ...list('Status', 'postedby', 'posted'), isList: false },
    list('Status', 'likedby', 'likes'),
  ];
  expect(outlineOf(['User', 'Status'], claims)).toEqual([
    {
      type: 'User',
      associations: [
        { type: 'friend', isSymmetric: true },
        { type: 'posted', isSymmetric: false },
      ],
    },
    { type: 'Status', associations: [{ type: 'likedby', isSymmetric: false }] },
  ]);
});

test('an end that a field declares comes before one that has many, and the name in the schema before the stored one', () => {
  const ledBy = { ...list('Team', 'ledby', 'leads'), isList: false, hasField: true };
  const renamed = [{ ...list('Team', 'a', 'b'), name: 'c' }, list('Team', 'b', 'a')];
  expect(outlineOf(['User', 'Team'], [ledBy, list('User', 'leads', 'ledby'), ...renamed])).toMatchObject([
    { associations: [] },
    { associations: [{ type: 'ledby' }, { type: 'b' }] },
  ]);
});

test('an association without an inverse is seen from the only end it has', () => {
  expect(outlineOf(['Page'], [list('Page', 'follows', null)])).toEqual([
    { type: 'Page', associations: [{ type: 'follows', isSymmetric: false }] },
  ]);
});

test('an end that was declared later lacks some associations, so they are seen from the other one', () => {
  const claims = [list('Photo', 'tags', null), list('User', 'taggedin', 'tags')];
  expect(outlineOf(['Photo', 'User'], claims)).toEqual([
    { type: 'Photo', associations: [{ type: 'tags', isSymmetric: false }] },
    { type: 'User', associations: [] },
  ]);
});
