/** A mirrored guide as a search result, as a page, and as the start of its project's home page. */

import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { DEPRECATED_LABEL, DEPRECATED_NOTICE, describeFacts } from '../../../core/documents/guides/guide-facts';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { toDocumentLine } from '../../../core/documents/guides/line-map';
import { describeMirrorState } from '../../../core/model/entry/mirror-notes';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { capitalize } from '../../../core/model/fields/labels';
import type { GuideDetail, GuideRow } from '../../../core/model/protocol/web-api';
import { Article, Notice, Text } from '../../../core/reading/components/article';
import { buildHref, type PageText } from '../../../core/reading/page/page-data';
import type { PageNode } from '../../../core/reading/page/tree';
import { formatFullDay, formatShortDate, Highlighted, Icon, Link, Passage } from '../common/components';
import { CopyLinkButton } from '../common/copy-link';
import { MarkdownSource, PagePane } from '../common/page-pane';
import { useSectionScrolling } from '../common/text-anchors';
import * as state from '../state/state';
import { useTextModule } from '../text/page-host';
import { buildUnformatted, createTextLinks } from '../text/text-links';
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

function useGuideText(guide: GuideDetail, text: string): PageText {
  const textModule = useTextModule();
  const line = state.passageLine.value;
  useSectionScrolling([textModule, line]);
  return useMemo(() => {
    const passageLine = line > 0 ? toDocumentLine(guide.line_map, line) : undefined;
    const links = createTextLinks(guide, guide.project);
    return textModule?.buildPage({ form: 'document', text, passageLine }, links) ?? buildUnformatted(text);
    // Links keep the list's filters, which are in the page's address.
  }, [textModule, guide, text, line, state.pageHref(toGuidePage(guide))]);
}

const describeDeprecation = ({ facts }: GuideDetail): string | undefined => facts?.deprecated && DEPRECATED_NOTICE;

function GuideArticle({ guide }: GuideProps): JSX.Element {
  const { path, title, changed, source_url: sourceUrl, mirror } = guide;
  const facts: PageNode[] = describeFacts(guide.facts, formatFullDay).map(capitalize);
  if (changed) facts.unshift(`Changed ${formatFullDay(changed)}`);
  facts.push(
    sourceUrl ? buildHref(sourceUrl, `Source on ${new URL(sourceUrl).host}`, escapeLine(path)) : escapeLine(path),
  );
  const notices = mirror?.stale ? [describeMirrorState(mirror)] : [];
  const text = useGuideText(guide, guide.document);
  return (
    <Article page={{ title, facts, caveat: describeDeprecation(guide), notices, text }}>
      <MarkdownSource text={guide.document} />
      <NeighborLinks path={path} />
    </Article>
  );
}

const PROBLEMS = {
  missing: 'This guide doesn’t exist, or you don’t have access to it.',
  held: 'This guide is held back until an operator of the hub has checked it.',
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

const GuideText = ({ guide, text }: GuideProps & { readonly text: string }): JSX.Element => (
  <Text {...useGuideText(guide, text)} outline={[]} />
);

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
      <Notice node={describeDeprecation(guide)} />
      <GuideText guide={guide} text={text} />
      {text === guide.document ? null : (
        <Link href={href} class="accent">
          Read the whole page
        </Link>
      )}
    </section>
  );
}
