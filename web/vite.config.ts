import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants, gzip } from 'node:zlib';
import react from '@vitejs/plugin-react';
import { defineConfig, type Plugin } from 'vite';

/**
 * Writes compressed copies next to each text file of the build, so that no node has to compress it while the first visitor waits. Browsers
 * accept Brotli only over TLS and from their own machine, and gzip everywhere.
 */
function compressedToo(): Plugin {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
  return {
    name: 'compressed-too',
    apply: 'build',
    async writeBundle({ dir = '' }, bundle) {
      const texts = Object.keys(bundle).filter((file) => /\.(html|js|css|ttf)$/.test(file));
      await Promise.all(
        texts.map(async (file) => {
          const path = join(dir, file);
          const text = readFileSync(path);
          writeFileSync(`${path}.br`, await promisify(brotliCompress)(text, { params }));
          writeFileSync(`${path}.gz`, await promisify(gzip)(text, { level: 9 }));
        }),
      );
    },
  };
}

const codiconNotice = `
## Font: codicon

The icon font of monaco-editor, unchanged, from https://github.com/microsoft/vscode-codicons.
Copyright (c) Microsoft Corporation. License: CC BY 4.0, https://creativecommons.org/licenses/by/4.0/
`;

/** Adds the fonts to `licenses.md`, in which Vite lists only packages whose code is bundled. */
function fontLicenses(): Plugin {
  return {
    name: 'font-licenses',
    apply: 'build',
    writeBundle({ dir = '' }) {
      const packages = join(import.meta.dirname, '..', 'node_modules', '@fontsource-variable');
      const licenses = ['inter', 'jetbrains-mono'].map(
        (font) => `\n## Font: ${font}\n\n${readFileSync(join(packages, font, 'LICENSE'), 'utf8')}`,
      );
      appendFileSync(join(dir, 'licenses.md'), [...licenses, codiconNotice].join(''));
    },
  };
}

// Every node serves the result at `/`, and a proxy may add a path in front. So the files name each other by relative URLs. Fonts stay
// separate files: inlined they would delay the first paint, and a content security policy of `font-src 'self'`, which is stricter than that
// of the nodes, would refuse them. The build always uses production mode: with the NODE_ENV of a test runner, users would get React's
// development build.
export default defineConfig(({ command }) => {
  if (command === 'build') process.env['NODE_ENV'] = 'production';
  return {
    base: './',
    plugins: [react(), compressedToo(), fontLicenses()],
    build: {
      outDir: 'dist',
      emptyOutDir: true,
      target: 'es2022',
      assetsInlineLimit: 0,
      manifest: true,
      license: { fileName: 'licenses.md' },
      // Only the editor of the playground is this large, and only those who open it load it. The first load has a separate limit.
      chunkSizeWarningLimit: 3_000,
      rolldownOptions: {
        checks: { moduleLevelDirective: false, pluginTimings: false },
        // The code that every page needs is in one file: with seven files the first paint came 80 ms later.
        output: { codeSplitting: { groups: [{ name: 'client', tags: ['$initial'] }] } },
      },
    },
  };
});
