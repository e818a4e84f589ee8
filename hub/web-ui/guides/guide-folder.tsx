/** The page of a folder of guides, and the trail of folders above a page. */

import type { JSX } from 'preact';
import { listFoldersAbove, toFolderTitle } from '../../../core/documents/guides/guide-folders';
import { toFolderPage } from '../../../core/documents/guides/guide-link';
import { buildGuideTree } from '../../../core/documents/guides/guide-tree';
import { escapeLine } from '../../../core/model/entry/untrusted-text';
import { formatCount, Link } from '../common/components';
import { CopyLinkButton } from '../common/copy-link';
import { PagePane } from '../common/page-pane';
import * as state from '../state/state';
import { formatFolderName, GuideMenu, projectGuides, renderGuide } from './guide-tree';

export const formatFolder = (folder: string): string => escapeLine(toFolderTitle(folder));

interface TrailProps {
  readonly project: string;
  readonly folders: readonly string[];
}

export const Trail = ({ project, folders }: TrailProps): JSX.Element => (
  <nav class="trail" aria-label="Breadcrumb">
    {['', ...folders].map((path) => (
      <Link key={path} href={toFolderPage({ project, path })}>
        <bdi>{path === '' ? project : formatFolder(path)}</bdi>
      </Link>
    ))}
  </nav>
);

export function FolderPane({ path }: { readonly path: string }): JSX.Element {
  const project = state.indexedProject.value ?? '';
  const home = state.projectHome.value;
  if (home === undefined) return <section class="entry" aria-label="Folder" />;

  const guides = projectGuides.value.filter((guide) => guide.path.startsWith(path));
  const { indexes, folders, pages, count } = buildGuideTree(guides, path);
  const actions = count > 0 && (
    <>
      <Trail project={project} folders={listFoldersAbove(path, projectGuides.value)} />
      <CopyLinkButton />
    </>
  );

  return (
    <PagePane key={path} label="Folder" actions={actions}>
      <GuideMenu />
      {count === 0 ? (
        <p class="nothing">{home?.guide_notice ?? 'This folder has no guides, or you don’t have access to them.'}</p>
      ) : (
        <article>
          <h1 id="title" tabIndex={-1}>
            <bdi>{formatFolder(path)}</bdi>
          </h1>
          <p class="facts">{formatCount(count, 'guide')}</p>
          <ul class="folder">
            {indexes.map(renderGuide)}
            {folders.map((folder) => (
              <li key={folder.path}>
                <Link href={toFolderPage({ project, path: folder.path })}>
                  <bdi>{formatFolderName(folder)}</bdi> <small>{formatCount(folder.count, 'guide')}</small>
                </Link>
              </li>
            ))}
            {pages.map(renderGuide)}
          </ul>
        </article>
      )}
    </PagePane>
  );
}
