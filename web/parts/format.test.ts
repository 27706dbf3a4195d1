import { describe, expect, it } from 'vitest';
import { beginningOf, formatAgo, formatCount, formatDuration, formatMs, formatTime, initialsOf } from './format.ts';

describe('formats', () => {
  it('set thousands apart, beyond what a number can hold too', () => {
    expect(formatCount('4828')).toBe('4,828');
    expect(formatCount('9007199254740993')).toBe('9,007,199,254,740,993');
  });

  it('give milliseconds the digits that mean something', () => {
    expect([0.4321, 4.128, 128.4].map(formatMs)).toEqual(['0.43', '4.1', '128']);
  });

  it('write a time of the reader, and leave what is not a time as it is', () => {
    expect(formatTime('2026-11-22T09:41:00')).toBe('2026-11-22 09:41');
    expect(formatTime('0001-06-15T09:41:00')).toBe('0001-06-15 09:41');
    expect(formatTime('soon')).toBe('soon');
  });

  it('say how long ago something was', () => {
    const now = new Date(2026, 10, 22, 12).getTime();
    const ago = (minutes: number): string => formatAgo(new Date(now - minutes * 60_000).toISOString(), now);
    expect([-0.5, 0, 1, 2, 59, 60, 23 * 60, 24 * 60, 6 * 24 * 60].map(ago)).toEqual([
      'now',
      'now',
      '1 min',
      '2 min',
      '59 min',
      '1 h',
      '23 h',
      '1 d',
      '6 d',
    ]);
    expect([7 * 24 * 60, 365 * 24 * 60].map(ago)).toEqual(['15 Nov', '22 Nov 2025']);
    expect(formatAgo('soon', now)).toBe('soon');
  });

  it('say how long something lasts', () => {
    expect([400, 12_000, 200_000, 7_200_000].map(formatDuration)).toEqual(['0.4 s', '12 s', '3 min', '2 h']);
  });

  it('begin a text without half an emoji', () => {
    expect([beginningOf('a🎉🎉', 2), beginningOf('a🎉🎉', 3), beginningOf('a🎉🎉', 5)]).toEqual([
      'a…',
      'a🎉…',
      'a🎉🎉',
    ]);
  });

  it('take the initials of a name of any length', () => {
    expect([initialsOf('Ada Lovelace'), initialsOf('plato'), initialsOf('Ana de Souza'), initialsOf('')]).toEqual([
      'AL',
      'P',
      'AS',
      '?',
    ]);
  });
});
