import type { Plugin } from 'vite';

const name = 'msgpackr-extract';

/**
 * Lets msgpackr load its native decoder of strings without the package `msgpackr-extract`. That package has an install script, and pnpm fails
 * on a script that the user has not approved. So we depend on its prebuilt binaries and their loader, and write the two files that join them.
 */
export const nativeDecoder: Plugin = {
  name: 'native-decoder',
  transform: {
    filter: { id: /msgpackr\/node-index\.js$/ },
    handler: (code) => ({ code: code.replaceAll(`'${name}'`, `'./${name}'`), map: null }),
  },
  resolveId: { filter: { id: /^\.\/msgpackr-extract$/ }, handler: (id) => ({ id, external: 'absolute' }) },
  generateBundle() {
    const files = {
      'index.js': "module.exports = require('node-gyp-build-optional-packages')(__dirname);\n",
      // The loader finds the package of the binary by this name.
      'package.json': JSON.stringify({ name, type: 'commonjs' }),
    };
    for (const [file, source] of Object.entries(files))
      this.emitFile({ type: 'asset', fileName: `${name}/${file}`, source });
  },
};
