/** Names the branches, jobs, files and secrets of a project, so that several projects can share a repository. */

/**
 * Returns a suffix such as `-services-api`, or '' for a project at the repository root.
 * @param folder the project's folder relative to the repository root, with forward slashes
 */
export function getProjectSuffix(folder: string, hash: (text: string) => string): string {
  if (folder === '') return '';
  const slug = folder
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, 60);
  // Without the hash, `a-b` and `a/b` would get the same name.
  return slug.replaceAll('-', '/') === folder ? `-${slug}` : `-${slug}-${hash(folder).slice(0, 6)}`;
}

/**
 * Returns the name of the secret with a project's repository token. With another project's token, the share job
 * would replace that project's rules.
 */
export const getShareSecretName = (suffix: string): string => `CTX_SHARE${suffix.toUpperCase().replaceAll('-', '_')}`;
