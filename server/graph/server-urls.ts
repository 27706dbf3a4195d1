// The URL of a database may name several servers: `mysql://user@db1:3306,db2:3306/schema`. The class `URL` takes only one.

function urlParts(url: string): { readonly before: string; readonly hosts: string; readonly after: string } {
  const [, before = url, hosts = '', after = ''] = /^(mysql:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/s.exec(url) ?? [];
  return { before, hosts, after };
}

/** One URL for each server. Any other text is returned as it is. */
export function serverUrls(url: string): readonly [string, ...string[]] {
  const { before, hosts, after } = urlParts(url);
  const [first = url, ...others] = hosts.split(',').map((host) => `${before}${host}${after}`);
  return [first, ...others];
}

/** Replaces parts that all servers share. Throws if the URL is invalid. */
export function changeUrl(url: string, parts: Partial<Pick<URL, 'username' | 'password' | 'search'>>): string {
  const changed = serverUrls(url).map((each) => urlParts(Object.assign(new URL(each), parts).href));
  return `${changed[0]?.before}${changed.map(({ hosts }) => hosts).join()}${changed[0]?.after}`;
}
