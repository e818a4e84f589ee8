/** A project's guides by folder. A closed folder's contents aren't rendered, so thousands of guides open quickly. */

import { computed, signal, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { DEPRECATED_LABEL } from '../../../core/documents/guides/guide-facts';
import { toFolderTitle } from '../../../core/documents/guides/guide-folders';
import { toGuidePage } from '../../../core/documents/guides/guide-link';
import { buildSiteTree, type GuideFolder, listInOrder } from '../../../core/documents/guides/guide-tree';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import type { GuideLink } from '../../../core/model/protocol/web-api';
import { formatCount, Link } from '../common/components';
import * as state from '../state/state';

interface FolderProps {
  readonly folder: GuideFolder<GuideLink>;
}

export const projectGuides = computed(() => state.projectHome.value?.guides ?? []);
const parts = computed(() => buildSiteTree(projectGuides.value));
const readingOrder = computed(() => parts.value.flatMap(listInOrder));

/**
 * Formats a folder's name. A folder that contains only one other folder shares a row with it, as in "Ops / Runbooks".
 */
export const formatFolderName = ({ name }: FolderProps['folder']): string =>
  name
    .split('/')
    .map((part) => escapeLine(toFolderTitle(`${part}/`)))
    .join(' / ');

export const renderGuide = (guide: GuideLink): JSX.Element => (
  <li key={guide.path}>
    <Link
      href={state.pageHref(toGuidePage(guide))}
      title={escapeLine(guide.path)}
      current={guide.path === state.guidePath.value}
    >
      <bdi>{guide.title}</bdi>
      {guide.deprecated ? <small>{DEPRECATED_LABEL}</small> : null}
    </Link>
  </li>
);

const Contents = ({ folder }: FolderProps): JSX.Element => (
  <ul>
    {folder.indexes.map(renderGuide)}
    {folder.folders.map((child) => (
      <Folder key={child.path} folder={child} />
    ))}
    {folder.pages.map(renderGuide)}
  </ul>
);

/**
 * A folder in the tree. It starts out expanded if it contains the open page. If the reader expands or collapses it,
 * that lasts until another page opens.
 */
function Folder({ folder }: FolderProps): JSX.Element {
  const openPath = state.guidePath.value;
  const hasOpenPage = openPath.startsWith(folder.path);
  const isOpen = useMemo(() => signal(hasOpenPage), [openPath]);
  return (
    <li>
      <button type="button" aria-expanded={isOpen.value} onClick={() => (isOpen.value = !isOpen.value)}>
        <bdi>{formatFolderName(folder)}</bdi>
      </button>
      {isOpen.value ? <Contents folder={folder} /> : null}
    </li>
  );
}

export const GuideTree = (): JSX.Element =>
  parts.value.length === 0 ? (
    <></>
  ) : (
    <nav class="tree" aria-label="Guides" key={state.indexedProject.value}>
      {parts.value.map((part) => (
        <Contents key={part.path} folder={part} />
      ))}
    </nav>
  );

/** The tree of guides as a menu, for small screens, which have no room for it beside the page. */
export function GuideMenu(): JSX.Element {
  const isOpen = useSignal(false);
  const count = projectGuides.value.length;
  if (count === 0) return <></>;
  return (
    <details class="guide-menu" onToggle={({ currentTarget }) => (isOpen.value = currentTarget.open)}>
      <summary>
        {formatCount(count, 'guide')} in {state.indexedProject.value}
      </summary>
      {isOpen.value ? <GuideTree /> : null}
    </details>
  );
}

/** Links to the guides before and after one in the tree. */
export function NeighborLinks({ path }: { readonly path: string }): JSX.Element {
  const guides = readingOrder.value;
  const index = guides.findIndex((guide) => guide.path === path);
  if (index === -1 || guides.length === 1) return <></>;
  const renderLink = (label: string, guide: GuideLink | undefined): JSX.Element | undefined =>
    guide && (
      <Link href={state.pageHref(toGuidePage(guide))} class={label.toLowerCase()}>
        <small>{label}</small> <bdi>{guide.title}</bdi>
      </Link>
    );
  return (
    <nav class="neighbors" aria-label="Previous and next guide">
      {renderLink('Previous', guides[index - 1])}
      {renderLink('Next', guides[index + 1])}
    </nav>
  );
}
