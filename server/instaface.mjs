#!/usr/bin/env node
// The command `instaface` of the installed package. Runs the compiled program with the Node that npm installed beside it, if there is one.
import { createRequire } from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refuseOldNode, runProgram } from './run-program.mjs';

const ownNode = folderOfOwnNode();
const env =
  ownNode === null ? process.env : { ...process.env, PATH: `${ownNode}${delimiter}${process.env.PATH ?? ''}` };
// The Node beside the package is the right one.
if (ownNode === null) refuseOldNode(env);
const program = fileURLToPath(new URL('../dist/instaface.js', import.meta.url));
runProgram(program, process.argv.slice(2), { env });

/** Null where npm has no Node for this machine. */
function folderOfOwnNode() {
  try {
    const name = `node-${process.platform}-${process.arch}`;
    return join(dirname(createRequire(import.meta.url).resolve(`${name}/package.json`)), 'bin');
  } catch {
    return null;
  }
}
