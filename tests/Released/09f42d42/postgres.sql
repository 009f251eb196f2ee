CREATE TABLE public.tenure_election (
    election text NOT NULL,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamp with time zone NOT NULL
);
INSERT INTO public.tenure_election VALUES ('job', 4, 'worker', '97722c34-f1be-b2d8-30fb-8e008b0d44ac', '2027-01-02 20:31:19.844189+00');
ALTER TABLE ONLY public.tenure_election
    ADD CONSTRAINT tenure_election_pkey PRIMARY KEY (election);
