export * from '../text/record-content';
