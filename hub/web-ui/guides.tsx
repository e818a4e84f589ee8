/** Mirrored guides: a search result, a guide's page, and a project's list of them. */
import type { JSX } from 'preact';
import { groupBy } from '../../core/base/group-by';
import { describeMirrorState } from '../../core/entry/mirror-notes';
import { escapeLine } from '../../core/entry/untrusted-text';
import { toDocumentLine } from '../../core/guides/line-map';
import type { GuideDetail, GuideLink, GuideRow } from '../../core/protocol/web-api';
import { formatShortDate, Highlighted, Icon, Link, Passage } from './components';
import { MarkdownText } from './entry-body';
import * as state from './state';
import type { PageText } from './text-links';

export const GuideResult = ({ row }: { readonly row: GuideRow }): JSX.Element => (
  <li>
    <Link href={state.resultHref(row)} class="row hit" current={state.isSelected(row)}>
      <span class="type">
        <Icon name="guide" />
      </span>
      <span class="title">
        <Highlighted text={row.title} />
      </span>
      {row.changed === undefined ? null : <time dateTime={row.changed}>{formatShortDate(row.changed)}</time>}
      <span class="passage">
        <b>{row.project}</b> <i>guide</i> <bdi>{`${escapeLine(row.path)}:${row.line}`}</bdi>
      </span>
      <Passage text={row.passage} />
    </Link>
  </li>
);

/** A link that was written for the project's website has another extension, or none, or names only a folder. */
const toPageKey = (path: string): string =>
  path.replace(/(?:\.html)?(?:\.(?:mdx?|markdown|rst|adoc))?$/i, '').replace(/\/(?:readme|_?index)?$/i, '');

/** Creates a function that returns the page of the guide that a relative link leads to. */
function createGuideFinder({ path, guides }: GuideDetail): (href: string) => string | undefined {
  const pages = new Map(guides.map((guide) => [toPageKey(`/${guide.path}`), state.guidePage(guide)]));
  const base = `file:///${path.split('/').map(encodeURIComponent).join('/')}`;
  return (href) => {
    try {
      const { host, pathname } = new URL(href, base);
      return host !== '' || URL.canParse(href) ? undefined : pages.get(toPageKey(decodeURIComponent(pathname)));
    } catch {
      return undefined;
    }
  };
}

export function GuideArticle({ guide }: { readonly guide: GuideDetail }): JSX.Element {
  const { project, path, title, document, line_map: lineMap, mirror } = guide;
  const line = state.passageLine.value;
  const source: PageText = {
    page: state.guidePage(guide),
    origin: project,
    fields: [{ name: '', text: document }],
    findGuide: createGuideFinder(guide),
    passageLine: line > 0 ? toDocumentLine(lineMap, line) : undefined,
  };
  return (
    <article key={source.page}>
      <h1 id="title" tabIndex={-1}>
        <bdi>{title}</bdi>
      </h1>
      <p class="facts">
        <Link href={state.projectHref(project)}>{project}</Link>
        <span>
          <bdi>{escapeLine(path)}</bdi>
        </span>
        {mirror && <span class={mirror.stale ? 'stale' : ''}>{describeMirrorState(mirror)}</span>}
      </p>
      <div class="fields">
        <MarkdownText text={document} source={source} isRecord />
      </div>
    </article>
  );
}

export function GuideFolders({ guides }: { readonly guides: readonly GuideLink[] }): JSX.Element {
  const folders = [...groupBy(guides, ({ path }) => path.slice(0, path.lastIndexOf('/') + 1))];
  return (
    <>
      {folders
        .sort(([a], [b]) => a.localeCompare(b))
        .map(([folder, links]) => (
          <section key={folder} class="index guides">
            <h2>{folder === '' ? 'Guides' : `Guides in ${escapeLine(folder.slice(0, -1))}`}</h2>
            <ul>
              {links.map((guide) => (
                <li key={guide.path}>
                  <Link
                    href={state.pageHref(state.guidePage(guide))}
                    current={state.guidePage(guide) === state.openGuidePage.value}
                  >
                    <bdi>{guide.title}</bdi>
                    <small>{escapeLine(guide.path.slice(folder.length))}</small>
                  </Link>
                </li>
              ))}
            </ul>
          </section>
        ))}
    </>
  );
}
