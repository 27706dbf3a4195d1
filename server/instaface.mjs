#!/usr/bin/env node
// The command `instaface` of the installed package.
import { fileURLToPath } from 'node:url';
import { refuseOldNode, runProgram } from './run-program.mjs';

refuseOldNode();
runProgram(fileURLToPath(new URL('../dist/instaface.js', import.meta.url)), process.argv.slice(2));
