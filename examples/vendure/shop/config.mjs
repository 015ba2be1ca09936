export const config = {
  apiOptions: { port: 3000 },
  authOptions: { superadminCredentials: { identifier: 'admin', password: 'example-password' } },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL },
  paymentOptions: { paymentMethodHandlers: [] },
};
