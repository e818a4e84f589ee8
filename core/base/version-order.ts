/** Compares versions by `major.minor.patch`. A prerelease (`1.2.0-beta`) is older than its release. */
export function isOlderVersion(version: string, otherVersion: string): boolean {
  const [release = '', ...prerelease] = version.split('-');
  const [otherRelease = '', ...otherPrerelease] = otherVersion.split('-');
  const order = release.localeCompare(otherRelease, 'en', { numeric: true });
  return order < 0 || (order === 0 && prerelease.length > 0 && otherPrerelease.length === 0);
}
