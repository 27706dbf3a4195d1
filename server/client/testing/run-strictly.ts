import { createElement, StrictMode } from 'react';
import { runHook } from './run-hook.ts';

/** Runs a hook in StrictMode. The signature names no type of React, whose globals would break the types of the tests in `tests/`. */
export function runStrictly<Result>(hook: () => Result): { readonly result: () => Result; readonly stop: () => void } {
  return runHook(hook, null, (child) => createElement(StrictMode, null, child));
}
