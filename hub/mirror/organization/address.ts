/** Interprets what an operator types for an organization, and builds its repositories' addresses. */

import { HubError } from '../../../core/base/errors';
import type { Organization } from '../../data-dir/organization-list';

/**
 * Accepts forms such as `github.com/acme`, `git@github.com:acme` and `https://github.com/orgs/acme/repositories`.
 * @returns the address without a login, a query or a tab, such as `https://github.com/acme`
 * @throws HubError `usage`
 */
export function parseOrganizationAddress(text: string): string {
  const typed = text.trim().replace(/^git@([^:/]+):/, '$1/');
  const address = /^[a-z]+:\/\//i.test(typed) ? typed : `https://${typed}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url !== undefined && url.username + url.password !== '')
    throw new HubError('usage', 'The address contains a login.', { advice: 'Remove it, and pass --token-file.' });

  // Reduce the path of a page such as `/groups/acme/-/issues` or `/orgs/acme/people` to `/acme`.
  const name = (url?.pathname ?? '')
    .replace(/\/-\/.*|\/$/, '')
    .replace(/^\/orgs?\/([^/]+).*/, '/$1')
    .replace(/^\/groups\//, '/');
  if (url !== undefined && /^https?:$/.test(url.protocol) && /^(?:\/[\w.-]+){1,22}$/.test(name))
    return url.origin.replace('//www.github.com', '//github.com') + name;
  throw new HubError('usage', "That is not the address of an organization's page.", {
    advice: 'Use one such as https://github.com/acme or https://gitlab.com/acme/platform.',
  });
}

/** Compares addresses without regard to letter case, as code hosts do. */
export const isSameAddress = (first: string, second: string): boolean => first.toLowerCase() === second.toLowerCase();

export const isBelow = (url: string, parent: string): boolean =>
  url.toLowerCase().startsWith(`${parent.toLowerCase()}/`);

export const getRepositoryName = ({ url }: Pick<Organization, 'url'>, cloneUrl: string): string =>
  cloneUrl.slice(url.length + 1, -'.git'.length);

/** Builds a repository's address from the operator's. The token goes there, so it is never taken from a response. */
export const getCloneUrl = ({ url }: Pick<Organization, 'url'>, name: string): string => `${url}/${name}.git`;

/** Splits lists such as `api-*, {web,app}`. An empty text gives no glob, which undoes an option. */
export const parseGlobs = (texts: readonly string[]): readonly string[] =>
  texts
    .flatMap((text) => text.match(/(?:\{[^{}]*\}|[^\s,;])+/g) ?? [])
    .map((glob) => {
      if (glob.startsWith('!'))
        throw new HubError('usage', 'A glob can\'t start with "!". Use --include and --exclude.');
      return glob.replaceAll('\\', '/').replaceAll(/^\/|\/$|\.git$/g, '');
    })
    .filter((glob) => glob !== '');
