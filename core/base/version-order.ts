/** A collator could do this, but creating the first one takes several milliseconds of every command that connects. */
function compareReleases(release: string, otherRelease: string): number {
  const numbers = release.split('.').map((part) => Number.parseInt(part, 10));
  const otherNumbers = otherRelease.split('.').map((part) => Number.parseInt(part, 10));
  for (const [index, number] of numbers.entries()) {
    const difference = number - (otherNumbers[index] ?? -1);
    if (difference !== 0) return difference;
  }
  return numbers.length - otherNumbers.length;
}

/** Compares versions by `major.minor.patch`. A prerelease (`1.2.0-beta`) is older than its release. */
export function isOlderVersion(version: string, otherVersion: string): boolean {
  const [release = '', ...prerelease] = version.split('-');
  const [otherRelease = '', ...otherPrerelease] = otherVersion.split('-');
  const order = compareReleases(release, otherRelease);
  return order < 0 || (order === 0 && prerelease.length > 0 && otherPrerelease.length === 0);
}
