import {
  DOC_EXPLORER_PLUGIN,
  DocExplorer,
  FieldLink,
  SchemaDocumentation,
  SearchRow,
} from '@graphiql/plugin-doc-explorer';
import { TypeLink, useDocExplorer } from '@graphiql/plugin-doc-explorer';
import { PanelHeader, useGraphiQL } from '@graphiql/react';
import type { GraphQLObjectType } from 'graphql';
import type { ReactNode } from 'react';
import { useApp } from '../data/app/use-app.ts';
import { useEntityTypes } from '../data/use-entity-types.ts';
import { isOwnType } from '../social/use-declared.ts';

/** GraphiQL's documentation with another first page. It is changed in place: GraphiQL's store and shortcut work only with this very object. */
export const appDocs = Object.assign(DOC_EXPLORER_PLUGIN, { content: AppDocs });

/** The first page begins with what the app has declared. All that the schema has follows below. */
function AppDocs(): ReactNode {
  const schema = useGraphiQL((state) => (state.fetchError ? null : state.schema));
  const isFirstPage = useDocExplorer().length === 1;
  const { types: entityTypes, isReady, error } = useEntityTypes();
  const { jobType, queries, mutations } = useApp();
  if (!isReady && error === undefined) return null;
  if (!schema || !isFirstPage || !isReady) return <DocExplorer />;
  const listed = entityTypes.filter(({ type }) => type !== jobType);
  const types = [...listed.filter(isOwnType), ...listed.filter((type) => !isOwnType(type))];
  const [query, mutation] = [schema.getQueryType(), schema.getMutationType()];
  const typeLinks = types
    .flatMap(({ type }) => schema.getType(type) ?? [])
    .map((type) => <TypeLink key={type.name} type={type} />);
  const reads = types.flatMap(({ singular, plural, search, aggregate }) => [singular, plural, search, aggregate]);
  const writes = types.flatMap((type) => [type.create, type.update, type.delete]);
  const ownWrites = mutations.map(({ name }) => name);
  return (
    <section className="graphiql-doc-explorer graphiql-side-panel-content" aria-label="Documentation Explorer">
      <PanelHeader title="Schema Explorer" />
      <SearchRow />
      <div className="graphiql-doc-explorer-content">
        <Names title="Types" links={typeLinks} />
        <Names title="Queries of the app" links={fieldLinks(query, queries)} />
        <Names title="Mutations of the app" links={fieldLinks(mutation, ownWrites)} />
        <Names title="Queries of the types" links={fieldLinks(query, reads)} />
        <Names title="Mutations of the types" links={fieldLinks(mutation, writes)} />
        <SchemaDocumentation schema={schema} />
      </div>
    </section>
  );
}

function fieldLinks(root: GraphQLObjectType | null | undefined, names: readonly (string | null)[]): ReactNode[] {
  const fields = names.flatMap((name) => (name === null ? [] : (root?.getFields()[name] ?? [])));
  return fields.map((field) => <FieldLink key={field.name} field={field} />);
}

function Names({ title, links }: { readonly title: string; readonly links: readonly ReactNode[] }): ReactNode {
  if (links.length === 0) return null;
  return (
    <div className="app-names" role="group" aria-label={title}>
      <h2>{title}</h2>
      {links}
    </div>
  );
}
