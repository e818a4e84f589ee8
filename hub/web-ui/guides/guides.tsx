/** A mirrored guide as a search result, as a page, and as the start of its project's home page. */

import type { JSX } from 'preact';
import { DEPRECATED_LABEL, DEPRECATED_NOTICE, describeFacts } from '../../../core/documents/guides/guide-facts';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { toDocumentLine } from '../../../core/documents/guides/line-map';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import type { GuideDetail, GuideRow } from '../../../core/model/protocol/web-api';
import { formatFullDay, formatShortDate, Highlighted, Icon, Link, Passage } from '../common/components';
import { CopyLinkButton } from '../common/copy-link';
import { PagePane, PageTitle } from '../common/page-pane';
import * as state from '../state/state';
import { MarkdownText } from '../text/entry-body';
import { formatFolder, Trail } from './guide-folder';
import { GuideMenu, NeighborLinks } from './guide-tree';

interface GuideProps {
  readonly guide: GuideDetail;
}

/** Lists a guide's facts for a search result. To keep it short, the review date is included only if it is overdue. */
function describeRowFacts({ facts = {} }: GuideRow): string[] {
  const { status, owner, review_due, review_overdue } = facts;
  return describeFacts({ status, owner, ...(review_overdue && { review_due, review_overdue }) });
}

export const GuideResult = ({ row }: { readonly row: GuideRow }): JSX.Element => (
  <li>
    <Link
      href={state.resultHref(row)}
      class={row.facts?.deprecated ? 'row hit past' : 'row hit'}
      current={state.isSelected(row)}
    >
      <span class="type" role="img" aria-label="Guide">
        <Icon name="guide" />
      </span>
      <span class="title">
        <Highlighted text={row.title} />
      </span>
      {row.changed === undefined ? null : <time dateTime={row.changed}>{formatShortDate(row.changed)}</time>}
      <span class="passage">
        <span class="place" title={escapeLine(row.path)}>
          <b>{row.project}</b>
          {row.folders?.map((folder) => (
            <span key={folder}>
              {' › '}
              <bdi>{formatFolder(folder)}</bdi>
            </span>
          ))}
        </span>{' '}
        {row.facts?.deprecated ? <i>{DEPRECATED_LABEL}</i> : null} {row.via === 'meaning' ? <i>related</i> : null}
        {describeRowFacts(row).map((text) => (
          <bdi key={text}> · {text}</bdi>
        ))}
      </span>
      {row.line > 0 ? <Passage text={row.passage} /> : null}
    </Link>
  </li>
);

function GuideText({ guide, text = guide.document }: GuideProps & { readonly text?: string }): JSX.Element {
  const line = state.passageLine.value;
  const source = {
    ...guide,
    page: toGuidePage(guide),
    origin: guide.project,
    fields: [{ name: '', text: guide.document }],
    passageLine: line > 0 ? toDocumentLine(guide.line_map, line) : undefined,
  };
  return <MarkdownText text={text} source={source} isRecord />;
}

const DeprecationNotice = ({ guide }: GuideProps): JSX.Element | null =>
  guide.facts?.deprecated ? <p class="notice warning">{DEPRECATED_NOTICE}</p> : null;

function GuideArticle({ guide }: GuideProps): JSX.Element {
  const { path, title, changed, source_url: sourceUrl, mirror } = guide;
  return (
    <article>
      <PageTitle>{title}</PageTitle>
      <p class="facts">
        {changed && <time dateTime={changed}>Changed {formatFullDay(changed)}</time>}
        {describeFacts(guide.facts, formatFullDay).map((text) => (
          <span key={text}>
            <bdi>{text.charAt(0).toUpperCase() + text.slice(1)}</bdi>
          </span>
        ))}
        {sourceUrl ? (
          <a href={sourceUrl} title={escapeLine(path)} target="_blank" rel="noopener noreferrer">
            Source on {new URL(sourceUrl).host}
          </a>
        ) : (
          <bdi>{escapeLine(path)}</bdi>
        )}
        {mirror?.stale && <span class="stale">{describeMirrorState(mirror)}</span>}
      </p>
      <DeprecationNotice guide={guide} />
      <div class="fields">
        <GuideText guide={guide} />
      </div>
      <NeighborLinks path={path} />
    </article>
  );
}

const PROBLEMS = {
  missing: 'This guide doesn’t exist, or you don’t have access to it.',
  held: 'This guide is held back until an operator of the hub has checked it.',
  failed: 'The hub can’t show this guide now. It may not be indexed yet.',
};

export function GuidePane(): JSX.Element {
  const response = state.guideResponse.value;
  if (!response) return <section class="entry" aria-label="Guide" />;
  const { guide, problem } = response;
  const actions = guide && (
    <>
      <Trail project={guide.project} folders={guide.folders ?? []} />
      <CopyLinkButton />
    </>
  );
  return (
    <PagePane key={response.page} label="Guide" actions={actions}>
      <GuideMenu />
      {guide ? <GuideArticle guide={guide} /> : <p class="nothing">{PROBLEMS[problem]}</p>}
    </PagePane>
  );
}

/** The number of characters to show of a shortened front page, which is about half a screen. */
const OPENING_LENGTH = 600;

/** Cuts a text after a paragraph, without ending on a heading. */
function getOpening(document: string): string {
  const end = document.indexOf('\n\n', OPENING_LENGTH);
  return end === -1 ? document : document.slice(0, end).replace(/\n#.{0,200}$/, '');
}

/**
 * The guide that starts a project's home page, such as its README.
 * @param isShort shows only the opening, to leave room for the index below
 */
export function FrontPage({ isShort }: { readonly isShort: boolean }): JSX.Element {
  const guide = state.guideResponse.value?.guide;
  if (!guide) return <></>;

  const text = isShort ? getOpening(guide.document) : guide.document;
  const href = state.pageHref(toGuidePage(guide));
  return (
    <section class="front-page" aria-label="Front page">
      <h2>
        <Link href={href}>
          <bdi>{guide.title}</bdi> <small>{escapeLine(guide.path)}</small>
        </Link>
      </h2>
      <DeprecationNotice guide={guide} />
      <GuideText guide={guide} text={text} />
      {text === guide.document ? null : (
        <Link href={href} class="accent">
          Read the whole page
        </Link>
      )}
    </section>
  );
}
