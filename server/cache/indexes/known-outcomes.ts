/** What an array of bytes knows about whether each entity meets some conditions. */
export const outcomes = { unknown: 0, met: 1, unmet: 2 };
