/** Periodic health checks for problems that handling requests wouldn't reveal. */

import type { StatsFs } from 'node:fs';
import fsp from 'node:fs/promises';
import { HubError } from '../../core/base/errors';
import { INODE_ADVICE, isOutOfInodes, lacksInodes } from '../../core/machine/files/inodes';
import type { DiskReserve } from '../data-dir/disk-reserve';
import type { LogEngine } from '../engine/log-engine';
import type { AlertCause, Alerts } from '../monitoring/alerts';
import {
  type CertificateFiles,
  checkExpiry,
  openCertificate,
  type OperatorCertificate,
} from '../network/tls-certificate';

const CHECK_INTERVAL_MS = 2_000;
const LOW_DISK_BYTES = 64 * 1024 * 1024;
const LOW_DISK_RATIO = 0.02;

const describeMissingInodes = (dataDir: string): Omit<AlertCause, 'name'> => ({
  what: `The disk containing ${dataDir} has free space, but no free inodes for new files.`,
  next: `${INODE_ADVICE}.`,
});

function findLowDisk(stats: StatsFs, dataDir: string): AlertCause | undefined {
  if (lacksInodes(stats)) return { name: 'disk_low', ...describeMissingInodes(dataDir) };
  const freeBytes = stats.bavail * stats.bsize;
  if (freeBytes >= LOW_DISK_BYTES && stats.bavail >= stats.blocks * LOW_DISK_RATIO) return undefined;
  return {
    name: 'disk_low',
    what: `The disk containing ${dataDir} is nearly full: ${Math.floor(freeBytes / (1024 * 1024))} MiB free.`,
  };
}

/** Corrects the alerts about a full disk if it has only run out of inodes. */
export function explainFullDisk(causes: readonly AlertCause[], dataDir: string): readonly AlertCause[] {
  const otherCauses = causes.filter(({ name }) => name !== 'disk_full');
  if (otherCauses.length === causes.length || !isOutOfInodes(dataDir)) return causes;
  const { what, next } = describeMissingInodes(dataDir);
  return [{ name: 'disk_full', what: `Writes are failing. ${what}`, next }, ...otherCauses];
}

export function watchDisk(engine: LogEngine, dataDir: string, reserve: DiskReserve, alerts: Alerts): () => void {
  const check = async (): Promise<void> => {
    try {
      alerts.report('disk', findLowDisk(await fsp.statfs(dataDir), dataDir));
      reserve.replenish();
      await engine.check();
    } catch (error) {
      alerts.report('disk', {
        name: 'disk_silent',
        what: `The disk containing ${dataDir} is not responding: ${String(error)}.`,
      });
    }
  };
  return runPeriodically(() => void check(), CHECK_INTERVAL_MS);
}

function runPeriodically(check: () => void, intervalMs: number): () => void {
  check();
  const timer = setInterval(check, intervalMs).unref();
  return () => clearInterval(timer);
}

const CERTIFICATE_CHECK_MS = 60_000;

export function watchCertificate(
  files: CertificateFiles,
  report: (cause: AlertCause | undefined) => void,
  onCertificate: (certificate: OperatorCertificate) => void,
  intervalMs = CERTIFICATE_CHECK_MS,
): () => void {
  let currentPem = '';
  return runPeriodically(() => {
    try {
      const certificate = openCertificate(files);
      if (certificate.cert !== currentPem) onCertificate(certificate);
      currentPem = certificate.cert;
      report(checkExpiry(certificate, new Date()));
    } catch (error) {
      // Keep using the old certificate until the new key and certificate match.
      if (!(error instanceof HubError)) throw error;
      report({ name: 'certificate', what: error.problem });
    }
  }, intervalMs);
}
