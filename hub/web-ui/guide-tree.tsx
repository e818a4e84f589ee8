/** A project's guides by folder. A closed folder costs nothing, so thousands of guides open quickly. */

import { computed, useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { escapeLine } from '../../core/entry/untrusted-text';
import { DEPRECATED_LABEL } from '../../core/guides/guide-facts';
import { toGuidePage } from '../../core/guides/guide-link';
import { buildGuideTree, type GuideFolder, isMainFolder } from '../../core/guides/guide-tree';
import type { GuideLink } from '../../core/protocol/web-api';
import { formatCount, formatNumber, Link } from './components';
import * as state from './state';

interface FolderProps {
  readonly folder: GuideFolder<GuideLink>;
}

const tree = computed(() => buildGuideTree(state.projectHome.value?.guides ?? []));
/** Whether each folder is open, by project and path. It outlasts a search. */
const openFolders = new Map<string, boolean>();

const renderGuide = (guide: GuideLink): JSX.Element => (
  <li key={guide.path}>
    <Link
      href={state.pageHref(toGuidePage(guide))}
      title={escapeLine(guide.path)}
      current={guide.path === state.guideResponse.value?.guide?.path}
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

function Folder({ folder }: FolderProps): JSX.Element {
  const key = `${state.indexedProject.value ?? ''}/${folder.path}`;
  const openPath = state.guideResponse.value?.guide?.path ?? '';
  const hasOpenPage = openPath.startsWith(folder.path);
  const isOpen = useSignal(hasOpenPage || (openFolders.get(key) ?? isMainFolder(folder, tree.value.count)));
  const setOpen = (value: boolean): void => void openFolders.set(key, (isOpen.value = value));
  useLayoutEffect(() => {
    if (hasOpenPage) setOpen(true);
  }, [openPath]);
  return (
    <li>
      <button type="button" aria-expanded={isOpen.value} onClick={() => setOpen(!isOpen.value)}>
        <bdi>{escapeLine(folder.name)}</bdi>
        <small>{formatNumber(folder.count)}</small>
      </button>
      {isOpen.value ? <Contents folder={folder} /> : null}
    </li>
  );
}

export const GuideTree = (): JSX.Element =>
  tree.value.count === 0 ? (
    <></>
  ) : (
    <nav class="tree" aria-label="Guides" key={state.indexedProject.value}>
      <Contents folder={tree.value} />
    </nav>
  );

/** A small screen has no room beside the page. */
export function GuideMenu(): JSX.Element {
  const isOpen = useSignal(false);
  const { count } = tree.value;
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
