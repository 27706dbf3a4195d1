import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';

test("the program finds its folder without Node's findPackageJSON, which fails on Windows and under Yarn", () => {
  const program = `
    import modules from 'node:module';
    modules.findPackageJSON = () => { throw new Error('not usable'); };
    modules.syncBuiltinESMExports();
    const { programFolder } = await import(${JSON.stringify(import.meta.resolve('./program-folder.ts'))});
    process.stdout.write(programFolder);`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect(printed).toBe(resolve(import.meta.dirname, '..', '..'));
});
