// Goal: the code follows the table of layers. Method: every import of every file is looked up in the table.
import { expect, test } from 'vitest';
import { importsOf, readSources, type Source } from './sources.ts';
import { gatewayLayers, layerOf, layers, upwardGatewayImports } from './layers.ts';

const rootConfigs = /^(vitest\.config|codegen|knip)\.ts$/;
const sources = readSources().filter((source) => !rootConfigs.test(source.path));

test('there is something to look at', () => {
  expect(sources.length).toBeGreaterThan(50);
});

test('every file belongs to a layer', () => {
  expect(sources.filter((source) => layerOf(source.path) === null).map((source) => source.path)).toEqual([]);
});

test('layers import only what the table allows', () => {
  expect(sources.flatMap(foreignImports)).toEqual([]);
});

test('the table allows no import of a higher layer', () => {
  const order = Object.keys(layers);
  const upwards = Object.entries(layers).flatMap(([layer, { imports }], index) =>
    imports.filter((lower) => !order.slice(0, index).includes(lower)).map((other) => `${layer} imports ${other}`),
  );
  expect(upwards).toEqual([]);
});

test('the layers of the gateway import only lower ones, apart from the listed imports', () => {
  const gateway = 'server/gateway/';
  const inGateway = (path: string): readonly string[] => (path.startsWith(gateway) ? [path.slice(gateway.length)] : []);
  const heightOf = (file: string): number =>
    gatewayLayers.findIndex((parts) => parts.some((part) => file.startsWith(part)));
  const files = sources
    .filter(({ isTest }) => !isTest)
    .flatMap((source) =>
      inGateway(source.path).map((file) => ({ file, targets: importsOf(source).flatMap(inGateway) })),
    );
  const upwards = files.flatMap(({ file, targets }) =>
    targets.filter((target) => heightOf(target) > heightOf(file)).map((target) => `${file} imports ${target}`),
  );

  expect(files.map(({ file }) => file).filter((file) => heightOf(file) < 0)).toEqual([]);
  expect([...new Set(upwards)].toSorted()).toEqual(upwardGatewayImports);
});

test('no import goes up two folders: other layers are imported by their names', () => {
  const climbing = sources.filter(
    (source) => /from '\.\.\/\.\.\//.test(source.text) && !source.path.startsWith('web/'),
  );
  expect(climbing.map((source) => source.path)).toEqual([]);
});

function foreignImports(source: Source): string[] {
  const layer = layerOf(source.path);
  const rules = layer === null ? undefined : layers[layer];
  if (!layer || !rules) return [];
  return importsOf(source)
    .filter((target) => !isAllowed(source, layer, target))
    .map((target) => `${source.path} imports ${target}`);
}

function isAllowed(source: Source, layer: string, target: string): boolean {
  const rules = layers[layer];
  if (!rules) return false;
  const targetLayer = layerOf(target);
  if (targetLayer !== null && /\.(ts|tsx|mjs|json|css|graphql|md)$/.test(target)) {
    // A test may import any layer. The code that it tests may not.
    return targetLayer === layer || rules.imports.includes(targetLayer) || source.isTest;
  }
  if (target === 'vitest' || target === 'fast-check') return source.isTest || rules.packages.includes('*');
  return source.isTest || rules.packages.some((name) => matchesPackage(name, target));
}

/** `graphql` also allows `graphql/utilities`; `node:` allows every module of Node. */
function matchesPackage(name: string, target: string): boolean {
  if (name === '*' || name === target || target.startsWith(`${name}/`)) return true;
  return (name.endsWith(':') || name.endsWith('/')) && target.startsWith(name);
}
