/** Random apps for a gateway over a node in memory. */
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { executableSchema } from '#server/gateway/execution/executable-schema.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { drawApp } from './draw/draw-app.ts';
import type { Draws } from './draw/draws.ts';
import type { App } from './model/app.ts';
import { schemaOf } from './site/app-files.ts';

/** An app with rules, and without what needs a real node: accounts, functions, pictures and computed properties. */
export function drawPlainApp(draws: Draws): App {
  const app = drawApp(draws);
  if (app.hasAccounts || !app.hasRules) return drawPlainApp(draws);
  const types = app.types.map((type) => ({
    ...type,
    guard: undefined,
    properties: type.properties.filter(({ kind, computed }) => kind !== 'Picture' && !computed),
  }));
  return { ...app, types, namesakes: [] };
}

export function served(app: App) {
  const modules = modulesOf({ social: app.isSocial });
  const read = readDeclarations({ text: schemaOf(app), functions: true, modules });
  return { schema: executableSchema({ ...read, modules, functions: true }), declarations: read.declarations };
}
